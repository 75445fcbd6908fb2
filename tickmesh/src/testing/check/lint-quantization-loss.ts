/**
 * Finds a field that never changes, because each tick adds less than half of its step. Steps and motions run as if fields
 * kept what is rounded away. A constant that lies between two steps then adds nothing more, and a damped speed adds less
 * and less. Only a lost movement keeps adding.
 */
import type { CompiledEntity, CompiledGame } from '@tickmesh/shared/internal'
import { roundedAway } from './diagnose-dead-inputs.ts'
import type { ProblemCollector } from './problem.ts'
import { playOn, type WorldCheckpoint } from './world-checkpoint.ts'

/** What was rounded away from one field of one entity: in sum, in the first and the last write, and at most. */
interface Lost {
  sum: number
  first: number
  last: number
  max: number
}

type Entity = Record<string, number>
type Run = (entity: object, ...rest: never[]) => unknown

export function adviseOnRounding(
  game: CompiledGame,
  moments: readonly WorldCheckpoint[],
  problemCollector: ProblemCollector,
): void {
  /** By `<type>.<field>`, then by entity and moment. */
  const losses = new Map<string, Map<string, Lost>>()
  const changing = new Set<string>()
  const firstValues = new Map<string, number>()
  let round = 0
  const watched = (type: CompiledEntity, entity: Entity) =>
    new Proxy(entity, {
      get(_, name: string) {
        const lost = losses.get(`${type.name}.${String(name)}`)?.get(`${entity.id} ${round}`)
        return lost === undefined ? entity[name] : Number(entity[name]) + lost.sum
      },
      set(_, name: string, value: number, proxy: Entity) {
        const field = type.fields.find((known) => known.name === name)?.field
        const [place, key, before] = [`${type.name}.${name}`, `${entity.id} ${round}`, entity[name]]
        if (field === undefined || field.kind === 'float32' || typeof before !== 'number' || changing.has(place))
          return Reflect.set(entity, name, value)
        const change = value - Number(proxy[name])
        const size = Math.abs(change)
        // A thing that has moved and come to rest may keep a tiny speed.
        const firstValue = firstValues.getOrInsert(`${entity.id} ${place}`, before)
        if (!(size <= field.step / 2) || (field.step < 1 && before !== firstValue)) {
          changing.add(place)
          losses.delete(place)
          return Reflect.set(entity, name, value)
        }
        if (size < field.step / 1000 || before === (change < 0 ? field.rawMin : field.rawMax) * field.step) return true
        const ofField = losses.getOrInsert(place, new Map())
        const { sum, first, max } = ofField.get(key) ?? { sum: 0, first: size, max: 0 }
        ofField.set(key, { sum: sum + change, first, last: size, max: Math.max(max, size) })
        return true
      },
    })
  const entities = game.entities.map((type) => {
    const watch = (run: Run | undefined) =>
      run && ((entity: object, ...rest: unknown[]) => void run(watched(type, entity as Entity), ...(rest as never[])))
    const motion = type.linear.length > 0 ? linearBySetters(type) : type.motion
    // A step passes its proxy on to the motion.
    return { ...type, step: watch(type.step), motion: type.step ? (motion as typeof type.motion) : watch(motion) }
  })
  for (const moment of moments) {
    playOn(moment.resume({ ...game, entities }, 'server'))
    round++
  }
  for (const type of game.entities)
    for (const { name, field } of type.fields) {
      const place = `${type.name}.${name}`
      const all = [...(losses.get(place)?.values() ?? [])]
      if (!all.some(({ sum, first, last, max }) => Math.abs(sum) > 4 * max && last > 0.999 * first)) continue
      if (problemCollector.list.some(({ where }) => where === `entities.${place}`)) continue
      const max = all.reduce((greatest, lost) => Math.max(greatest, lost.max), 0)
      problemCollector.warn('ROUNDED_AWAY', `entities.${place}`, ...roundedAway(place, max, field))
    }
}

/** The real `linear` motion writes to the world's memory, which no proxy sees. */
function linearBySetters({ linear, fields }: CompiledEntity): Run {
  const pairs = linear.map(
    ({ position, velocity }) => [fields[position]?.name ?? '', fields[velocity]?.name ?? ''] as const,
  )
  return (it: object, _held: unknown, dt: number) => {
    const entity = it as Entity
    for (const [position, velocity] of pairs)
      entity[position] = Number(entity[position]) + Number(entity[velocity]) * dt
  }
}
