/** The errors of `readGltf`. */
import type { Node } from '@gltf-transform/core'
import { NetError } from '@tickmesh/shared'

export const EXPORT_AGAIN = 'Export it again. In Blender: File > Export > glTF 2.0.'
export const NOT_SOLID = 'If it is only for the eye, give it the custom property solid: false.'

export function refuse(problem: string, remedy: string): never {
  throw new NetError('BAD_ARGUMENT', `Cannot read the glTF file: ${problem}.`, remedy)
}

export function damaged(problem: string): never {
  return refuse(`it is damaged (${problem})`, EXPORT_AGAIN)
}

/** A name or a value from the file, short enough for a message. */
export const shown = (value: unknown) => String(JSON.stringify(value)).slice(0, 100)

export const nameOf = (node: Node) => (node.getName() === '' ? 'an object without a name' : shown(node.getName()))
