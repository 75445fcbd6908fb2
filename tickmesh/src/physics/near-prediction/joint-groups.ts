/** Finds the bodies that must share their moment: those that joints connect, and those that a player carries or steers. */
import { findRow, HEADER_COUNTS, type World } from '@tickmesh/shared/internal'
import type { BodyTable, BodyTrajectories, BodyTrajectory } from './body-trajectories.ts'

/** Sets `group` of all bodies by the joints in `ints`. Returns true if any two are joined. */
export function groupJoined(bodyTrajectories: BodyTrajectories<BodyTrajectory>, ints: Int32Array): boolean {
  const { all, count } = bodyTrajectories
  let isAnyJoined = false
  for (let n = 0; n < count; n++) {
    const body = all[n] as BodyTrajectory
    const { type, body: declared } = body.of
    // A fixed body is the same at all moments, so two chains on one wall have nothing in common.
    if (declared.joints.length === 0 || declared.kind === 'fixed') continue
    const row = findRow(type, ints, ints[HEADER_COUNTS + type.index] ?? 0, body.id)
    for (let joint = 0; row >= 0 && joint < declared.joints.length; joint++) {
      const other = bodyOf(bodyTrajectories, ints[(declared.joints[joint]?.to.offset ?? 0) + row] ?? 0)
      if (other === undefined || other.of.body.kind === 'fixed') continue
      leaderOf(body).group = leaderOf(other)
      isAnyJoined = true
    }
  }
  for (let n = 0; isAnyJoined && n < count; n++) (all[n] as BodyTrajectory).group = leaderOf(all[n] as BodyTrajectory)
  return isAnyJoined
}

function leaderOf(body: BodyTrajectory): BodyTrajectory {
  let leader = body
  while (leader.group !== leader) {
    leader.group = leader.group.group
    leader = leader.group
  }
  return leader
}

/** A body that the player in `seat` carries or steers by a `parentRef` counts as its own. */
export function claimAttached({ all, count }: BodyTrajectories<BodyTrajectory>, present: World, seat: number): void {
  const { attachments } = present.game
  for (let n = 0; attachments !== undefined && n < count; n++) {
    const body = all[n] as BodyTrajectory
    const view = present.table(body.of.type.index).get(body.id)
    if (view === undefined) continue
    body.isCarried = attachments.hasParent(body.of.type, present.ints, view.row)
    body.owner = attachments.isAhead(view, seat, present) ? seat : attachments.seatOf(view)
  }
}

export function bodyOf<B extends BodyTrajectory>({ tables }: BodyTrajectories<B>, id: number): B | undefined {
  for (let n = 0; id !== 0 && n < tables.length; n++) {
    const { bodies, count } = tables[n] as BodyTable<B>
    for (let low = 0, high = count; low < high;) {
      const middle = (low + high) >> 1
      const body = bodies[middle] as B
      if (body.id === id) return body
      if (body.id < id) low = middle + 1
      else high = middle
    }
  }
  return undefined
}
