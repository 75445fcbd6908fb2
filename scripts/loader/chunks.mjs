/** Decides which source files share a chunk of the build. */

/** @typedef {Pick<import('rolldown').ModuleInfo, 'importers' | 'dynamicImporters' | 'importedIds'>} Imports */

/**
 * Files of a package share a chunk if the same entry points import them, directly or not. So an entry point runs
 * exactly the files that it would run unbundled, and chunks cannot import each other in a cycle. A file that nothing
 * imports may be a program, and gets no chunk: importing another file must never start it.
 * @param {ReadonlyMap<string, Imports>} files the files of one package
 * @returns {Map<string, number>} the number of each file's chunk
 */
export function chunksOf(files) {
  /** @type {Map<string, string>} */
  const entriesOf = new Map()
  for (const [entry, { importers, dynamicImporters }] of files) {
    if (importers.length > 0 && dynamicImporters.length === 0 && importers.every((id) => files.has(id))) continue
    const reached = new Set([entry])
    for (const id of reached)
      for (const next of files.get(id)?.importedIds ?? []) if (files.has(next)) reached.add(next)
    if (importers.length === 0) reached.delete(entry)
    for (const id of reached) entriesOf.set(id, `${entriesOf.get(id) ?? ''}\0${entry}`)
  }
  const chunks = [...new Set(entriesOf.values())]
  return new Map([...entriesOf].map(([id, entries]) => [id, chunks.indexOf(entries)]))
}
