/** Turns what authors have of a .glb or .gltf file into its JSON and its buffers. It reads no file and no URL. */

import { BufferUtils, type GLTF } from '@gltf-transform/core'
import { encodingOf } from '../platform/text-encoding.ts'
import type { Bytes, Files } from './external-files.ts'
import { damaged, EXPORT_AGAIN, refuse, shown } from './gltf-error.ts'

export interface GltfFile {
  readonly json: GLTF.IGLTF
  /** The binary chunk of a .glb file. */
  readonly chunk?: Uint8Array | undefined
}

const GLB = 0x46546c67
const BINARY_CHUNK = 0x004e4942
const GIVE_BYTES = 'Read or fetch the file, and give its bytes.'

/** What is often given by mistake, by how it begins. */
const MISTAKES: readonly (readonly [RegExp, problem: string, remedy: string])[] = [
  [/^$/, 'it is empty', EXPORT_AGAIN],
  [/^glTF/, 'it is a .glb file that was read as text', 'Give its bytes.'],
  [/^(?:BLENDER|\(\ufffd\/\ufffd)/, 'it is a .blend file', 'In Blender: File > Export > glTF 2.0.'],
  [/^version https:\/\/git-lfs/, 'it is only a pointer of Git LFS', 'Run `git lfs pull`.'],
  [/^<(?:!doctype html|html)/i, 'it is a web page', 'Check the address from which it was fetched.'],
  [/^[^{\n]*\.gl(?:b|tf)$/i, 'it is only a path', GIVE_BYTES],
]

const isBytes = (value: unknown): value is Bytes => value instanceof ArrayBuffer || ArrayBuffer.isView(value)
const bytesOf = (data: Bytes) =>
  ArrayBuffer.isView(data) ? new Uint8Array(data.buffer, data.byteOffset, data.byteLength) : new Uint8Array(data)

export function openFile(file: unknown): GltfFile {
  if (typeof file === 'string') return { json: parseText(file) }
  if (file instanceof Promise) refuse('it is a promise', 'Await it first.')
  if (file instanceof URL) refuse('it is only a URL', GIVE_BYTES)
  if (!isBytes(file)) return { json: checkVersion(file) }
  const bytes = bytesOf(file)
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
  return bytes.length >= 20 && view.getUint32(0, true) === GLB ? openGlb(bytes, view) : { json: parseBytes(bytes) }
}

/** The library's own reader of .glb files refuses files that name pictures, and reads past the end of a short file. */
function openGlb(bytes: Uint8Array, view: DataView): GltfFile {
  const [version, length] = [view.getUint32(4, true), view.getUint32(8, true)]
  if (version !== 2) refuse(`it has version ${version} of glTF, not 2`, EXPORT_AGAIN)
  if (length > bytes.length) refuse(`it has only ${bytes.length} of its ${length} bytes`, 'Copy or export it again.')
  const end = 20 + view.getUint32(12, true)
  const json = parseBytes(bytes.subarray(20, end))
  if (end + 8 > length || view.getUint32(end + 4, true) !== BINARY_CHUNK) return { json }
  return { json, chunk: bytes.subarray(end + 8, end + 8 + view.getUint32(end, true)) }
}

function parseBytes(bytes: Uint8Array): GLTF.IGLTF {
  const encoding = encodingOf(bytes)
  const json = parseText(new TextDecoder(encoding).decode(bytes))
  try {
    new TextDecoder(encoding, { fatal: true }).decode(bytes)
  } catch {
    refuse('its text is not UTF-8, so names would be wrong', 'Save it as UTF-8.')
  }
  return json
}

function parseText(whole: string): GLTF.IGLTF {
  // This also removes a byte order mark.
  const text = whole.trim()
  for (const [pattern, problem, remedy] of MISTAKES) if (pattern.test(text)) refuse(problem, remedy)
  let json: unknown
  try {
    json = JSON.parse(text)
  } catch (error) {
    refuse(`it is neither a .glb file nor JSON (${shown(String(error))})`, EXPORT_AGAIN)
  }
  return checkVersion(json)
}

function checkVersion(value: unknown): GLTF.IGLTF {
  const json = value as GLTF.IGLTF | undefined
  const version = json?.asset?.version
  if (json === undefined || version === undefined)
    refuse('it has no "asset" with a version', 'Give the content of a .glb or .gltf file.')
  if (!String(version).startsWith('2')) refuse(`it has version ${shown(version)} of glTF, not 2`, EXPORT_AGAIN)
  return json
}

/** The bytes of each buffer: from the .glb file, from a data URI, or from `files`. Those in `unused` stay empty. */
export function buffersOf(
  { json, chunk }: GltfFile,
  files: Files,
  unused: ReadonlySet<number>,
): Uint8Array<ArrayBuffer>[] {
  return (json.buffers ?? []).map(({ uri, byteLength }, index) => {
    if (unused.has(index)) return new Uint8Array()
    const isInside = uri === undefined || uri.startsWith('data:')
    const bytes = uri === undefined ? chunk : isInside ? BufferUtils.createBufferFromDataURI(uri) : lookUp(files, uri)
    if (bytes === undefined) damaged(`buffer ${index} has no data`)
    if (!(bytes.length >= byteLength))
      refuse(
        `${isInside ? `buffer ${index}` : shown(uri)} has ${bytes.length} bytes instead of ${shown(byteLength)}`,
        'Export it again, and keep the files of one export together.',
      )
    // A copy, because Node's small buffers share their memory with other data.
    return new Uint8Array(bytes)
  })
}

function lookUp(files: Files, uri: string): Uint8Array {
  const exportGlb = 'Or export the level as one .glb file.'
  const path = uri.replace(/(?:%[\da-f]{2})+/gi, decodeURIComponent)
  const nameOf = (whole: string) => whole.split(/[/\\]/).at(-1)?.normalize()
  const keys = Object.keys(files)
  const [key, other] = keys.includes(path) ? [path] : keys.filter((one) => nameOf(one) === nameOf(path))
  if (key === undefined || other !== undefined)
    refuse(
      `it needs the file ${shown(path)}, and readGltf loads nothing by itself`,
      `Give that file: readGltf(file, { files: { ${shown(path)}: bytes } }). ${exportGlb}`,
    )
  const bytes = files[key]
  if (!isBytes(bytes)) refuse(`files[${shown(key)}] has no bytes`, GIVE_BYTES)
  return bytesOf(bytes)
}
