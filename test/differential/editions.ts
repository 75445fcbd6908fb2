/** Each released edition plays against the release that defined it. */
import { RELEASE_0_4, RELEASE_0_5, RELEASE_0_6, RELEASE_0_7 } from '../cluster/last-release/peers.ts'
import { type Correction, OF_0_4, OF_0_5, OF_0_6 } from './corrections.ts'
import type { Abilities } from './matches.ts'

export interface Edition extends Abilities {
  readonly release: string
  readonly corrections: readonly Correction[]
  /** What an author must add to a game of that release when upgrading. */
  readonly addedEdition?: number
}

export const EDITION_1: Edition = {
  release: RELEASE_0_4,
  corrections: OF_0_4,
  addedEdition: 1,
  lacking: ['attachments', 'keepMatches'],
}
export const EDITION_2: Edition = { release: RELEASE_0_5, corrections: OF_0_5 }
export const EDITION_3: Edition = { release: RELEASE_0_6, corrections: OF_0_6, namedEdition: 3 }
export const EDITION_4: Edition = { release: RELEASE_0_7, corrections: [], namedEdition: 4 }
