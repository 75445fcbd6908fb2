/** What the memory bench and its processes say to each other. */
import type { Herd } from './herd-game.ts'
import type { Visit } from './play.ts'

export interface Usage {
  /** Memory that the operating system has given to the process. */
  readonly residentBytes: number
  /** The lengths of all ArrayBuffers. Parts that were never written are only addresses. */
  readonly reservedBytes: number
}

export type Order =
  | { readonly order: 'serve'; readonly herd: Herd }
  | { readonly order: 'play'; readonly visit: Visit }
  | { readonly order: 'leave' | 'cpu' | 'usage' | 'stall' | 'stop' }

export type Reports =
  | { readonly report: 'ready' | 'done' }
  | { readonly report: 'serving'; readonly port: number }
  | { readonly report: 'cpu'; readonly ms: number }
  | { readonly report: 'usage'; readonly usage: Usage; readonly drawn: number }
