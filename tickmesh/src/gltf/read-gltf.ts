/** Reads the scene of a glTF file as a level. */

import { type Accessor, type GLTF, MathUtils, type mat4, type Node, type Root, WebIO } from '@gltf-transform/core'
import { NetError } from '@tickmesh/shared'
import { advise, checkOptions } from '@tickmesh/shared/internal'
import { decompress } from './decompress.ts'
import type { Files } from './external-files.ts'
import { checkExtensions, geometryOf, type Instancing, instancingOf } from './extract-collision-json.ts'
import { damaged, NOT_SOLID, nameOf, refuse, shown } from './gltf-error.ts'
import { openFile } from './gltf-file.ts'
import type { GltfLevel, GltfObject } from './gltf-level.ts'
import { MeshBuilder, rounded, triangleCount } from './mesh-builder.ts'
import { type Change, changesOf, pathOf } from './moving-platform-paths.ts'

export interface GltfOptions {
  /** The bytes of a .gltf file's external .bin buffers, by path or file name. Textures are not needed. */
  readonly files?: Files
}

/** About as many as fit into a level. */
const MAX_TRIANGLES = 1_000_000

/**
 * Loads the collision mesh, moving platforms and objects from a .glb or .gltf file. `file` is bytes, a string, or
 * parsed JSON. The result is plain data, so it can be a room's level. Throws `BAD_ARGUMENT` if the file is corrupt or
 * unsupported.
 *
 *     const arena = await readGltf(readFileSync(new URL('./arena.glb', import.meta.url)))
 *
 * Draco compression needs the package `draco3d`, and meshopt compression needs `meshoptimizer`. Not supported: more
 * than 1,000,000 triangles, and solid objects with animated rotation, bones or shape keys (morph targets).
 *
 * `gltfpack -cz` needs `meshoptimizer` 0.23 or newer.
 */
export async function readGltf(file: unknown, options: GltfOptions = {}): Promise<GltfLevel> {
  checkOptions('readGltf', options)
  const { files = {} } = options
  try {
    const opened = openFile(file)
    checkExtensions(opened.json)
    warnIfStripped(opened.json)
    const { json: plain, buffers } = await decompress(opened, files)
    const json = geometryOf(plain, buffers)
    const resources = Object.fromEntries(buffers.map((bytes, index) => [`${index}.bin`, bytes]))
    const document = await new WebIO().readJSON({ json, resources })
    return new SceneReader(document.getRoot(), opened.json).read()
  } catch (error) {
    if (error instanceof NetError) throw error
    return damaged(String(error))
  }
}

/** gltfpack drops names and custom properties by default, and does not record its options in the file. */
function warnIfStripped({ asset, nodes = [], meshes = [] }: GLTF.IGLTF): void {
  if (!String(asset.generator).startsWith('gltfpack')) return
  const hasNames = nodes.some(({ name }) => name)
  if (hasNames && [...nodes, ...meshes].some(({ extras }) => extras)) return
  advise({
    code: 'AMBIGUOUS_FILE',
    where: 'readGltf',
    problem: `gltfpack wrote this level without ${hasNames ? 'custom properties' : 'object names'}, so spawn points or solid: false may be lost.`,
    remedy:
      'Pack the original with `gltfpack -kn -ke`. If you did, give any named object the custom property solid: true.',
  })
}

class SceneReader {
  readonly #root: Root
  readonly #accessors: readonly Accessor[]
  /** The nodes as the file has them, with what the library does not read. */
  readonly #sources: ReadonlyMap<Node, GLTF.INode | undefined>
  readonly #changes: readonly Change[]
  readonly #fixed = new MeshBuilder()
  readonly #platforms = new Map<Change, { readonly mesh: MeshBuilder; readonly path: number[] }>()
  readonly #objects: GltfObject[] = []
  #triangles = 0

  constructor(root: Root, json: GLTF.IGLTF) {
    this.#root = root
    this.#accessors = root.listAccessors()
    this.#sources = new Map(root.listNodes().map((node, index) => [node, json.nodes?.[index]]))
    this.#changes = root.listAnimations().flatMap(changesOf)
  }

  read(): GltfLevel {
    for (const node of this.#root.listScenes()[0]?.listChildren() ?? []) this.#visit(node, true, [])
    const { points, triangles } = this.#fixed
    const platforms = [...this.#platforms].map(([{ node }, { mesh, path }]) => ({
      name: node.getName(),
      points: mesh.points,
      triangles: mesh.triangles,
      path,
    }))
    if (triangles.length === 0 && platforms.length === 0)
      refuse('its scene has no solid triangles', 'Export the meshes, too. In Blender, look at Include > Limit to.')
    return { points, triangles, platforms, objects: this.#objects }
  }

  #visit(node: Node, isParentSolid: boolean, above: readonly Change[]): void {
    const name = node.getName()
    const properties = { ...node.getMesh()?.getExtras(), ...node.getExtras() }
    const { solid = isParentSolid } = properties
    if (typeof solid !== 'boolean' && solid !== 0 && solid !== 1)
      refuse(`the custom property solid of ${nameOf(node)} is ${shown(solid)}`, 'Give it the type Boolean.')
    const matrix = node.getWorldMatrix()
    const [x = 0, y = 0, z = 0] = matrix.slice(12, 15).map(rounded)
    this.#objects.push({ name, x, y, z, yaw: rounded(Math.atan2(matrix[8], matrix[10])), properties })
    const changes = [...above, ...this.#changes.filter((change) => change.node === node)]
    if (solid) this.#addMesh(node, matrix, changes)
    for (const child of node.listChildren()) this.#visit(child, Boolean(solid), changes)
  }

  #addMesh(node: Node, matrix: mat4, changes: readonly Change[]): void {
    const [mesh, source] = [node.getMesh(), this.#sources.get(node)]
    const triangles = mesh?.listPrimitives().reduce((sum, primitive) => sum + triangleCount(primitive), 0) ?? 0
    if (mesh === null || triangles === 0) return
    if (source?.skin !== undefined || (source?.weights ?? mesh.getWeights()).some((weight) => weight !== 0))
      refuse(`bones or shape keys bend ${nameOf(node)}`, `Apply them to the mesh. ${NOT_SOLID}`)
    const instancing = instancingOf(source)
    const copies = instancing === undefined ? 1 : this.#countOf(instancing)
    this.#triangles += copies * triangles
    if (this.#triangles > MAX_TRIANGLES)
      refuse(`it has over ${MAX_TRIANGLES} solid triangles`, 'Give fine details the custom property solid: false.')
    const builder = this.#builderFor(changes)
    for (let copy = 0; copy < copies; copy++)
      builder.add(mesh, instancing === undefined ? [matrix] : [this.#matrixOf(instancing, copy), matrix])
  }

  #builderFor([change, ...others]: readonly Change[]): MeshBuilder {
    if (change === undefined) return this.#fixed
    const path = pathOf([change, ...others])
    const platform = this.#platforms.get(change) ?? { mesh: new MeshBuilder(), path }
    this.#platforms.set(change, platform)
    return platform.mesh
  }

  #countOf({ TRANSLATION, ROTATION, SCALE }: Instancing): number {
    return this.#accessors[TRANSLATION ?? ROTATION ?? SCALE ?? -1]?.getCount() ?? 1
  }

  #matrixOf({ TRANSLATION = -1, ROTATION = -1, SCALE = -1 }: Instancing, copy: number): mat4 {
    const read = <Value extends number[]>(index: number, fallback: Value) =>
      this.#accessors[index]?.getElement(copy, fallback) ?? fallback
    return MathUtils.compose(
      read(TRANSLATION, [0, 0, 0]),
      read(ROTATION, [0, 0, 0, 1]),
      read(SCALE, [1, 1, 1]),
      new Array<number>(16) as mat4,
    )
  }
}
