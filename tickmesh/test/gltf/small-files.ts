/** Writes small glTF files. */
import type { GLTF } from '@gltf-transform/core'

/** Accessor 0 has a square of side 1 that faces up, 1 has its indexes, and the next ones have `more`. */
export function gltfWith(json: Partial<GLTF.IGLTF> = {}, ...more: [GLTF.AccessorType, number[]][]) {
  const square = [0, 0, 0, 0, 0, 1, 1, 0, 1, 1, 0, 0]
  const lists: typeof more = [['VEC3', square], ['SCALAR', [0, 1, 2, 0, 2, 3]], ...more]
  const parts = lists.map(([, list], at) => Buffer.from((at === 1 ? Uint32Array : Float32Array).from(list).buffer))
  const bytes = Buffer.concat(parts)
  const whole: GLTF.IGLTF = {
    asset: { version: '2.0' },
    scenes: [{ nodes: [0] }],
    nodes: [{ name: 'floor', mesh: 0 }],
    meshes: [{ primitives: [{ attributes: { POSITION: 0 }, indices: 1 }] }],
    buffers: [{ byteLength: bytes.length, uri: `data:application/octet-stream;base64,${bytes.toString('base64')}` }],
    bufferViews: parts.map(({ length }, at) => ({
      buffer: 0,
      byteOffset: Buffer.concat(parts.slice(0, at)).length,
      byteLength: length,
    })),
    accessors: lists.map(([type, list], at) => ({
      type,
      bufferView: at,
      componentType: at === 1 ? 5125 : 5126,
      count: list.length / (Number(type.at(-1)) || 1),
    })),
    ...json,
  }
  return { json: whole, bytes }
}

export function glbOf({ json, bytes }: ReturnType<typeof gltfWith>): Buffer {
  const text = JSON.stringify({ ...json, buffers: json.buffers?.with(0, { byteLength: bytes.length }) })
  const padded = Buffer.from(text + ' '.repeat(-Buffer.byteLength(text) & 3))
  const words = (...numbers: number[]) => Buffer.from(Uint32Array.from(numbers).buffer)
  const head = words(0x46546c67, 2, 28 + padded.length + bytes.length, padded.length, 0x4e4f534a)
  return Buffer.concat([head, padded, words(bytes.length, 0x004e4942), bytes])
}
