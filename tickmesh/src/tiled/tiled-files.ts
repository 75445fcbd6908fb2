/** Turns what authors have of a file (JSON or XML, as text or bytes, or parsed JSON) into JSON, and finds the files that a map names. */
import { encodingOf } from '../platform/text-encoding.ts'
import { isObject, JsonReader, mapError, SAVE_AGAIN, shown } from './json-reader.ts'
import { xmlToJson } from './xml-to-json.ts'

/**
 * A map's external tilesets and templates, as strings, bytes or parsed JSON. Pass an object keyed by path or file name,
 * or a function. The function takes a path relative to the map's folder, and returns `undefined` for a missing file.
 *
 * If the map names `rock.tsx` and that is missing, its export `rock.tsj` or `rock.json` is read instead. For maps from
 * players, do not read from disk: a map can name any path.
 */
export type TiledFiles = { readonly [path: string]: unknown } | ((path: string) => unknown)

const EXTENSIONS = { map: 'tmj', tileset: 'tsj', template: 'tj' } as const
const XML_EXTENSIONS = { map: 'tmx', tileset: 'tsx', template: 'tx' } as const
type Kind = keyof typeof EXTENSIONS

/** JSON files that are mistaken for maps, by keys that only they have. */
const FOREIGN: readonly (readonly [keys: readonly string[], name: string, remedy: string])[] = [
  [
    // A project, a separate level, and the "super simple export", which spells its key this way.
    ['__header__', 'jsonVersion', 'layerInstances', 'uniqueIdentifer', 'neighbourLevels'],
    'from LDtk',
    "Turn on the Tiled export in LDtk's project settings, and give the level's .tmx file.",
  ],
  [['ogmoVersion'], 'from Ogmo Editor', 'Build the walls from its JSON yourself, or draw the map in Tiled.'],
  [['automappingRulesFile'], 'a Tiled project', "Give the map's .tmx or .tmj file."],
  [['asset'], 'a glTF scene', "Use readGltf from 'tickmesh/gltf'."],
]

function contentOf(file: unknown, place: string): unknown {
  if (file instanceof Promise) throw mapError(`Got a promise for ${place}.`, 'Await it first: readTiled does not wait.')
  // `import()` and `import.meta.glob` give modules.
  const content = isObject(file) && 'default' in file ? file.default : file
  const text = content instanceof ArrayBuffer || ArrayBuffer.isView(content) ? decode(content, place) : content
  return typeof text === 'string' ? parseText(text, place) : text
}

export function parseFile(file: unknown, kind: Kind, place: string): JsonReader {
  const json = new JsonReader(contentOf(file, place), place)
  const foreign = json.has('orientation') ? undefined : FOREIGN.find(([keys]) => keys.some((key) => json.has(key)))
  if (kind === 'map' && foreign !== undefined) throw mapError(`The file is ${foreign[1]}, not a Tiled map.`, foreign[2])
  const type = json.text('type', kind)
  if (type !== kind)
    throw mapError(
      `The type of ${place} is ${shown(type)}.`,
      `Give the ${kind}'s .${EXTENSIONS[kind]} or .${XML_EXTENSIONS[kind]} file here.`,
    )
  return json
}

function decode(data: ArrayBuffer | ArrayBufferView, place: string): string {
  const bytes = ArrayBuffer.isView(data)
    ? new Uint8Array(data.buffer, data.byteOffset, data.byteLength)
    : new Uint8Array(data)
  try {
    return new TextDecoder(encodingOf(bytes), { fatal: true }).decode(bytes)
  } catch {
    throw mapError(`The bytes of ${place} are no text in UTF-8 or UTF-16.`, 'Save the file as UTF-8, as Tiled does.')
  }
}

function parseText(whole: string, place: string): unknown {
  // This also removes a byte order mark.
  const text = whole.trim()
  if (text === '') throw mapError(`The file of ${place} is empty.`, SAVE_AGAIN)
  if (/^<(?:!doctype html|html)/i.test(text))
    throw mapError(`Got a web page for ${place}.`, 'Check the address from which the file was fetched.')
  if (text.startsWith('version https://git-lfs'))
    throw mapError(`The file of ${place} is only a pointer of Git LFS.`, 'Run `git lfs pull`.')
  if (/^[^{<\n]*\.(?:tm[jx]|ts[jx]|t[jx]|json|ldtkl?)$/i.test(text))
    throw mapError(`Got the path ${shown(text)} for ${place}.`, 'Read or fetch the file, and give its content.')
  if (text.slice(0, 8).includes('\0'))
    throw mapError(`The file of ${place} is UTF-16, but was read as UTF-8.`, 'Give its bytes instead of a string.')
  if (text.startsWith('<')) return xmlToJson(whole, place)
  try {
    return JSON.parse(text)
  } catch (error) {
    throw mapError(`The file of ${place} is damaged, or is no JSON (${String(error)}).`, SAVE_AGAIN)
  }
}

/** The path from the map's folder of a file that the file `from` names. `from` is empty for the map itself. */
export function pathFrom(from: string, named: string): string {
  const path = named.replaceAll('\\', '/')
  if (path === '' || /^(?:\/|\w+:)/.test(path)) return path
  const steps: string[] = []
  for (const step of [...from.split('/').slice(0, -1), ...path.split('/')]) {
    if (step === '..' && steps.length > 0 && steps.at(-1) !== '..') steps.pop()
    else if (step !== '.') steps.push(step)
  }
  return steps.join('/')
}

const isJsonPath = (path: string) => /\.(?:tsj|tj|json)$/i.test(path)
export const withoutExtension = (path: string) => path.replace(/\.\w+$/, '')

/** Reads a tileset or a template from `files`, or else its JSON export. Returns undefined if `files` has neither. */
export function findFile(files: TiledFiles, path: string, kind: Exclude<Kind, 'map'>): JsonReader | undefined {
  const file = fileAt(files, path)
  return file === undefined ? findExport(files, path, kind) : parseFile(file, kind, `the ${kind} ${shown(path)}`)
}

/** Reads the JSON export of the XML file at `path`. */
function findExport(files: TiledFiles, path: string, kind: Exclude<Kind, 'map'>): JsonReader | undefined {
  if (isJsonPath(path)) return undefined
  for (const extension of [EXTENSIONS[kind], 'json']) {
    const candidate = `${withoutExtension(path)}.${extension}`
    const place = `the ${kind} ${shown(candidate)}`
    const content = contentOf(fileAt(files, candidate), place)
    // The desert.json beside desert.tsx may be the map itself, or a texture atlas.
    if (isOfKind(content, kind)) return parseFile(content, kind, place)
  }
  return undefined
}

function fileAt(files: TiledFiles, path: string): unknown {
  return (typeof files === 'function' ? ask(files, path) : lookUp(files, path)) ?? undefined
}

/** Old versions of Tiled save no `type`. */
function isOfKind(content: unknown, kind: Exclude<Kind, 'map'>): boolean {
  if (!isObject(content) || 'layers' in content) return false
  if ('type' in content) return content.type === kind
  return (kind === 'template' ? ['object'] : ['tilewidth', 'tiles', 'tileproperties']).some((key) => key in content)
}

function ask(read: (path: string) => unknown, path: string): unknown {
  try {
    return read(path)
  } catch (error) {
    if (isObject(error) && error.code === 'ENOENT') return undefined
    throw error
  }
}

/** Keys may begin in another folder than the map's. So the key wins whose end has the most in common with the path. */
function lookUp(files: { readonly [path: string]: unknown }, path: string): unknown {
  const keys = Object.keys(files)
  const exact = keys.find((key) => pathFrom('', key) === path)
  if (exact !== undefined) return files[exact]
  let fitting: string[] = []
  let end = ''
  for (const step of path.split('/').reverse()) {
    end = `/${step}${end}`
    const fewer = keys.filter((key) => `/${pathFrom('', key)}`.endsWith(end))
    if (fewer.length === 0) break
    fitting = fewer
  }
  if (fitting.length > 1)
    throw mapError(
      `The map names ${shown(path)}, which can be ${fitting.map(shown).join(' or ')} of \`files\`.`,
      "Name the files by their paths from the map's folder.",
    )
  return fitting[0] === undefined ? undefined : files[fitting[0]]
}
