/**
 * Cuts the JSON of a glTF file down to what collision needs, and checks that. The library trusts its input: it would take
 * a wrong index for "none", and read past the end of a buffer.
 */
import { Accessor, type GLTF } from '@gltf-transform/core'
import { damaged, EXPORT_AGAIN, refuse, shown } from './gltf-error.ts'

/** Extensions that do not change where triangles are, or that the reader knows. */
const HARMLESS = /texture|material|light|audio|xmp|_(?:mesh_quantization|gpu_instancing|animation_pointer|visibility)$/
const COMPRESSION = /^(?:KHR_draco_mesh|(?:EXT|KHR)_meshopt)_compression$/
const COMPONENT_BYTES: Readonly<Record<number, number>> = { 5120: 1, 5121: 1, 5122: 2, 5123: 2, 5125: 4, 5126: 4 }
const MAX_ELEMENTS = 30_000_000
const UNUSED: GLTF.IAccessor = { type: 'SCALAR', componentType: 5121, count: 0 }

/** The accessors that place the copies of a node's mesh, by EXT_mesh_gpu_instancing. */
export type Instancing = Partial<Record<'TRANSLATION' | 'ROTATION' | 'SCALE', number>>

export const instancingOf = (node: GLTF.INode | undefined) =>
  (node?.extensions?.EXT_mesh_gpu_instancing as { attributes?: Instancing } | undefined)?.attributes

export function checkExtensions({ extensionsRequired = [] }: GLTF.IGLTF): void {
  const unknown = extensionsRequired.find((name) => !HARMLESS.test(name) && !COMPRESSION.test(name))
  if (unknown !== undefined) refuse(`it needs the extension ${shown(unknown)}`, 'Export it again without that.')
}

export const isCount = (value: unknown): value is number => Number.isInteger(value) && Number(value) >= 0

export function itemOf<Item>(list: readonly Item[] | undefined, index: unknown, kind: string): Item {
  return (isCount(index) ? list?.[index] : undefined) ?? damaged(`there is no ${kind} ${shown(index)}`)
}

export function geometryOf(json: GLTF.IGLTF, buffers: readonly Uint8Array[]): GLTF.IGLTF {
  const accessors = (json.accessors ?? []).map(() => UNUSED)
  let elements = 0
  const use = (index: number | undefined, type?: string): void => {
    if (index === undefined) return
    const accessor = itemOf(json.accessors, index, 'accessor')
    if (type !== undefined && accessor.type !== type) damaged(`accessor ${index} is no ${type}`)
    if (accessors[index] === accessor) return
    checkAccessor(json, accessor, index)
    accessors[index] = accessor
    elements += accessor.count
    if (elements > MAX_ELEMENTS) refuse(`it has over ${MAX_ELEMENTS} points and indexes`, 'Export a simpler mesh.')
  }
  for (const [index, { buffer, byteOffset = 0, byteLength }] of (json.bufferViews ?? []).entries())
    if (!isCount(byteOffset) || !isCount(byteLength)) damaged(`the size of buffer view ${index} is no whole number`)
    else if (byteOffset + byteLength > itemOf(buffers, buffer, 'buffer').length)
      damaged(`buffer view ${index} does not fit into its buffer`)
  const meshes = (json.meshes ?? []).map((mesh) => ({
    ...mesh,
    primitives: mesh.primitives.map(({ attributes: { POSITION }, indices, mode = 4 }) => {
      use(POSITION, 'VEC3')
      use(indices, 'SCALAR')
      if (!isCount(mode) || mode > 6) damaged(`a mesh has the mode ${shown(mode)}`)
      return { attributes: POSITION === undefined ? {} : { POSITION }, mode, ...(isCount(indices) && { indices }) }
    }),
  }))
  const nodes = (json.nodes ?? []).map(({ camera: _camera, skin: _skin, ...node }) => {
    checkNode(json, node)
    use(instancingOf(node)?.TRANSLATION, 'VEC3')
    use(instancingOf(node)?.ROTATION, 'VEC4')
    use(instancingOf(node)?.SCALE, 'VEC3')
    return { ...node, name: String(node.name ?? '') }
  })
  const animations = (json.animations ?? []).map(({ samplers, channels }) => {
    for (const { input, output } of samplers) {
      use(input ?? -1, 'SCALAR')
      use(output ?? -1)
    }
    const ofNodes = channels.filter(({ target }) => target.node !== undefined)
    for (const { sampler, target } of ofNodes) {
      itemOf(samplers, sampler, 'sampler')
      itemOf(nodes, target.node, 'node')
    }
    return { samplers, channels: ofNodes }
  })
  if (!json.scenes?.length) refuse('it has no scene', EXPORT_AGAIN)
  const scene = itemOf(json.scenes, json.scene ?? 0, 'scene')
  const placed = new Set<GLTF.INode>()
  for (const index of [...(scene.nodes ?? []), ...nodes.flatMap(({ children = [] }) => children)]) {
    const node = itemOf(nodes, index, 'node')
    if (placed.has(node)) damaged(`node ${index} has two parents, or contains itself`)
    placed.add(node)
  }
  return {
    asset: { version: '2.0' },
    buffers: buffers.map(({ length }, index) => ({ uri: `${index}.bin`, byteLength: length })),
    bufferViews: json.bufferViews ?? [],
    scenes: [scene],
    accessors,
    meshes,
    nodes,
    animations,
  }
}

function checkNode(json: GLTF.IGLTF, node: GLTF.INode): void {
  if (node.mesh !== undefined) itemOf(json.meshes, node.mesh, 'mesh')
  for (const [key, length] of Object.entries({ translation: 3, rotation: 4, scale: 3, matrix: 16 })) {
    const value: unknown = Reflect.get(node, key)
    if (value !== undefined && !(Array.isArray(value) && value.length === length && value.every(Number.isFinite)))
      damaged(`the ${key} of ${shown(node.name ?? 'a node')} is ${shown(value)}`)
  }
}

function checkAccessor(json: GLTF.IGLTF, accessor: GLTF.IAccessor, index: number): void {
  const check = ({ bufferView, byteOffset = 0, count, type, componentType }: GLTF.IAccessor): void => {
    const size = Accessor.getElementSize(type) * (COMPONENT_BYTES[componentType] ?? Number.NaN)
    if (!isCount(count) || !isCount(size) || !isCount(byteOffset)) damaged(`accessor ${index} has no valid size`)
    if (bufferView === undefined) return
    const { byteLength, byteStride = size } = itemOf(json.bufferViews, bufferView, 'buffer view')
    if (!(byteStride >= size && byteOffset + (count - 1) * byteStride + size <= byteLength))
      damaged(`accessor ${index} does not fit into its buffer view`)
  }
  check(accessor)
  const { sparse } = accessor
  if (sparse === undefined) return
  check({ ...accessor, ...sparse.values, count: sparse.count })
  check({ ...accessor, ...sparse.indices, count: sparse.count, type: 'SCALAR' })
}
