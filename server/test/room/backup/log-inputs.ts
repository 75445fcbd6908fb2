/** Makes a running room without `opaque` log its inputs, as 0.8.0 did. Stored journals have such records. */
import type { JournalNote, JournalStream } from '@tickmesh/shared/internal'
import type { ServerRoom } from '../../../src/features/server-room.ts'

export function logInputs({ backup, match }: ServerRoom): void {
  const stream: JournalStream = Reflect.get(backup, 'standby').stream
  const { stepper } = match
  match.stepper = {
    step(tick) {
      stream.beforeStep('inputs')
      stepper.step(tick)
      stream.afterStep()
    },
  }
  stream.draftState = (notes: readonly JournalNote[]) => stream.tick(notes, 'inputs').length
}
