/** Chooses the attachments of an older edition. */
import type { EditionDefaults } from '../../game/editions.ts'
import type { AttachmentSystem } from '../attachment-system.ts'
import { AttachmentsWithGuessedLandings } from './guessed-landings.ts'
import { UnsteadyAttachments } from './unsteady-riders.ts'

/** Undefined if the edition has today's attachments. */
export function olderAttachmentSystem(defaults: EditionDefaults): typeof AttachmentSystem | undefined {
  if (!defaults.steadyRiders) return UnsteadyAttachments
  return defaults.guessesLandings ? AttachmentsWithGuessedLandings : undefined
}
