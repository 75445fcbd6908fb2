/** Finds the nodes that animations change, and makes the path of a platform from its animation. */
import type { Accessor, Animation, AnimationSampler, Node } from '@gltf-transform/core'
import { damaged, NOT_SOLID, nameOf, refuse, shown } from './gltf-error.ts'
import { rounded, transformed } from './mesh-builder.ts'

/** One thing that an animation changes in a node. */
export interface Change {
  readonly node: Node
  readonly property: string
  readonly sampler: AnimationSampler
  /** The length of the whole animation. */
  readonly seconds: number
}

const elementsOf = (accessor: Accessor | null) =>
  Array.from({ length: accessor?.getCount() ?? 0 }, (_, at) => accessor?.getElement<number[]>(at, []) ?? [])
const isNear = (a: readonly number[], b: readonly number[] = []) =>
  a.every((value, at) => Math.abs(value - (b[at] ?? 0)) < 1e-3)

/** Blender also writes channels whose value stays the same. They are left out. */
export function changesOf(animation: Animation): Change[] {
  const ends = animation.listSamplers().map((sampler) => sampler.getInput()?.getArray()?.at(-1) ?? 0)
  const seconds = ends.reduce((a, b) => Math.max(a, b), 0)
  return animation.listChannels().flatMap((channel) => {
    const [node, sampler] = [channel.getTargetNode(), channel.getSampler()]
    if (node === null || sampler === null) return []
    // A spline has a tangent before and after each value.
    const isSpline = sampler.getInterpolation() === 'CUBICSPLINE'
    const values = elementsOf(sampler.getOutput()).filter((_, at) => !isSpline || at % 3 === 1)
    const isStill = values.every((value) => isNear(value, values[0]))
    return isStill ? [] : [{ node, property: String(channel.getTargetPath()), sampler, seconds }]
  })
}

/** `changes` are all changes that move one solid mesh: those of its node, and of the nodes above it. */
export function pathOf(changes: readonly [Change, ...Change[]]): number[] {
  const [{ node, sampler, seconds }, second] = changes
  const name = nameOf(node)
  const other = changes.find(({ property }) => property !== 'translation')
  if (other !== undefined)
    refuse(
      `an animation changes the ${other.property} of ${nameOf(other.node)}`,
      `A platform can only change its location. ${NOT_SOLID}`,
    )
  if (second !== undefined)
    refuse(`two animations move ${nameOf(second.node)}`, `Keep one, on the object or its parent. ${NOT_SOLID}`)
  if (sampler.getInterpolation() !== 'LINEAR')
    refuse(
      `the animation of ${name} has the interpolation ${shown(sampler.getInterpolation())}`,
      `Use linear or Bézier keys, and export with Animation > Sampling Animations. ${NOT_SOLID}`,
    )
  const times = elementsOf(sampler.getInput()).flat().map(rounded)
  const places = elementsOf(sampler.getOutput())
  if (times.length !== places.length || !times.every((time, at) => time > (times[at - 1] ?? -1e-9)))
    damaged(`the times of the animation of ${name} do not rise, or do not fit its places`)
  const [first = [], last = []] = [places[0], places.pop()]
  if (!isNear(first, last))
    refuse(`the animation of ${name} does not end where it begins`, `Repeat its first key at its end. ${NOT_SOLID}`)
  if (rounded(seconds) > (times.at(-1) ?? 0)) times.push(rounded(seconds))
  const parent = node.getParentNode()?.getWorldMatrix()
  const rest = node.getTranslation()
  return times.flatMap((time, at) => {
    const offset = rest.map((value, axis) => ((places[at] ?? first)[axis] ?? Number.NaN) - value)
    return [time, ...(parent === undefined ? offset : transformed(parent, offset, 0)).map(rounded)]
  })
}
