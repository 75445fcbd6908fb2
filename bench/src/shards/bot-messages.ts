/** Messages between a bench and its processes with bots, over IPC. */
import type { Report } from '../child.ts'
import type { ClientTally, Gap } from './match-bot.ts'

export interface BotsSetup {
  readonly urls: readonly string[]
  /** One bot joins for each entry, so a room may be listed several times. */
  readonly rooms: readonly string[]
  readonly seed: number
}

export type BotsOrder =
  | { readonly order: 'gaps' }
  | { readonly order: 'silence' }
  | { readonly order: 'quiet'; readonly quiet: boolean }
  | { readonly order: 'tallies' }
  | { readonly order: 'stop' }

export type BotsReport =
  | (Report & { readonly report: 'ready' })
  | (Report & { readonly report: 'silence'; readonly longestMs: number })
  | (Report & { readonly report: 'gaps'; readonly gaps: readonly Gap[]; readonly connected: number })
  | (Report & { readonly report: 'tallies'; readonly bots: readonly ClientTally[] })
