/** Gives tests access to internals of a client's room that its public API hides. */
import type { Room } from '@tickmesh/client'
import type { Shape } from '@tickmesh/shared'
import { World } from '@tickmesh/shared/internal'

interface Inside {
  readonly client: {
    readonly snapshots: { readonly newestTick: number }
    readonly display: {
      readonly screen: { readonly world: World }
      readonly smoothing: { apply(world: World): void }
    }
    readonly prediction: {
      readonly present: Int32Array
      readonly tick: number
      readonly inputTick: number
      readonly blocked: boolean
      advance(...latchAndScreen: readonly unknown[]): void
      readonly counts: { readonly skippedTicks: number; readonly resimulatedTicks: number }
    }
  }
}

let probe: World | undefined

export function clientOf<S extends Shape>(room: Room<S>) {
  const { client } = room as unknown as Inside
  return {
    ...client,
    prediction: client.prediction,
    /** Returns how far from its real place the entity is drawn, to smooth a correction. */
    offsetOf(id: number, index: number): number {
      const { screen, smoothing } = client.display
      if (probe?.game !== screen.world.game) probe = new World(screen.world.game)
      probe.load(screen.world.ints)
      const table = probe.tables.find((one) => one.rowOf(id) >= 0)
      const of = table?.type.fields[index]
      if (table === undefined || of === undefined) return 0
      const at = of.offset + table.rowOf(id)
      // Smoothing clamps to the field's range.
      const middle = Math.round((of.field.rawMin + of.field.rawMax) / 2)
      probe.ints[at] = middle
      smoothing.apply(probe)
      return (probe.ints[at] ?? 0) - middle
    },
    /** Returns the world as this client predicts it now. */
    presentWorld(): Room<S>['debug']['server'] {
      const world = new World(client.display.screen.world.game, { hidesServerFields: true })
      world.load(client.prediction.present)
      return world.byName as unknown as Room<S>['debug']['server']
    },
  }
}
