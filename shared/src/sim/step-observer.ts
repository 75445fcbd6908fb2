import type { CompiledGame } from '../game/compiled-game.ts'
import type { View } from '../world/entity-view.ts'
import type { QueryObserver, RewoundWorld } from './lag-compensation/rewound-world.ts'

/** Lets the server's tools follow what steps do with their `ctx`. Add one to `Context.observers`. */
export interface StepObserver extends QueryObserver {
  /** The running step is over. */
  stepEnded?(): void
  /** A step has called `ctx.command`. Also on a client, which drops the command. */
  commanded?(fields: CompiledGame['commands'][number]['fields'], values: Readonly<Record<string, unknown>>): void
  /** A step calls `ctx.seenBy`. The result of the previous call is still valid. */
  rewinding?(viewer: View): void
  /** Returns what the step gets from `ctx.seenBy`: `seen`, or a proxy of it. */
  rewound?(seen: RewoundWorld): RewoundWorld
}
