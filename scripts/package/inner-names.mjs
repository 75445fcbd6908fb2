/**
 * Keeps the names that games do not need out of an author's way, in the packed package. The sources mark them with
 * `@internal`. They must still compile, so `stripInternal` cannot remove them, and no tag hides a name in editors. But
 * editors strike `@deprecated` names through. Only the package gets that tag, because our own code uses these names.
 */
const NOTE = '@deprecated Games do not need this inner part of Tickmesh. It keeps working.'
/** The files with the lists of the entries `advanced` and `cluster`. All names in them are inner ones. */
const INNER_LISTS = /^(server\/dist\/(advanced|cluster\/index)|tickmesh\/dist\/testing-advanced)\.d\.ts$/

/**
 * Returns the text of a `.d.ts` file with `@deprecated` at each inner name.
 * @param {string} path from the repository's root, with `/` between folders
 * @param {string} text
 */
export function withInnerNamesDeprecated(path, text) {
  if (!INNER_LISTS.test(path)) return text.replaceAll('* @internal', `* @internal ${NOTE}`)
  return text.replaceAll(/^export (?:type )?\{[^}]*\}/gm, (list) =>
    list.replaceAll(/[{,](?= \w)/g, `$&\n/** ${NOTE} */`),
  )
}
