import { NetError } from '@tickmesh/shared'

/** What the server deletes as it ages. Without these options, it deletes no guest and no recording, and keeps the newest 20 crash files. */
export interface RetentionOptions {
  /** Deletes the saved data of guests who were not seen for this many days. */
  readonly guestDays?: number
  /** Deletes recordings this many days after their end. */
  readonly recordingDays?: number
  /** Deletes the oldest recordings while their folder has more than this. */
  readonly recordingMegabytes?: number
  /** Deletes crash files this many days after the crash. */
  readonly crashDays?: number
  /** Only logs what the other options would delete. */
  readonly dryRun?: boolean
}

const LIMITS = ['guestDays', 'recordingDays', 'recordingMegabytes', 'crashDays']

/** Throws BAD_ARGUMENT, even for an unknown name, because a misspelt `dryRun` would delete data. */
export function checkRetention({ dryRun = false, ...limits }: RetentionOptions = {}): void {
  if (typeof dryRun !== 'boolean')
    throw new NetError('BAD_ARGUMENT', `retention.dryRun is ${JSON.stringify(dryRun)}.`, 'Pass true or false.')
  for (const [name, value] of Object.entries(limits)) {
    if (!LIMITS.includes(name))
      throw new NetError('BAD_ARGUMENT', `retention has no option ${name}.`, `Use ${LIMITS.join(', ')} or dryRun.`)
    if (value !== undefined && !(Number.isInteger(value) && value >= 1))
      throw new NetError(
        'BAD_ARGUMENT',
        `retention.${name} is ${value}.`,
        'Pass a whole number from 1 up, or leave it out to keep everything.',
      )
  }
}
