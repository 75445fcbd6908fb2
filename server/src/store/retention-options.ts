import { NetError } from '@tickmesh/shared'

/** What the server deletes as it ages. Without these options, it deletes no guest and no recording, and keeps the newest 20 crash files. */
export interface RetentionOptions {
  /**
   * Deletes the saved data of guests who were not seen for this many days. Guests stay who are in a match, or have a
   * ban, a removed score, or a place in the top 100 of a leaderboard or past season. So do those whose last visit was
   * stored by Tickmesh 0.6.0 or earlier.
   *
   * A guest's pending deliveries are deleted with it. After a `restore`, all guests count as just seen.
   */
  readonly guestDays?: number
  /** Deletes recordings this many days after their end. A long match then continues in a new file each day. */
  readonly recordingDays?: number
  /** Deletes the oldest recordings while their folder has more than this. Open files stay. */
  readonly recordingMegabytes?: number
  /** Deletes crash files this many days after the crash. Without it, the newest 20 stay. */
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
