/** Sends the list of people to the lobby clients that want it: first the whole list, then changes, at most once a second. */
import type { LobbyServerMessage } from '@tickmesh/shared/internal'
import { DeltaList, type ItemChanges, isEmpty } from './delta-list.ts'
import { isLarge, pauseAfter } from './list-update-throttle.ts'
import { LobbyClient } from './lobby-client.ts'
import type { LobbyApi, Presence } from './state/lobby-api.ts'
import { MAX_PRESENT } from './state/presence-publisher.ts'
import { AWAY } from './state/presence-table.ts'

const EVERY_MS = 1_000
/** In a large lobby, an update adds only this many people. So its pause is short, and those who leave do not linger. */
const MAX_ADDED = 6

export class PresenceList {
  private readonly viewers = new Set<LobbyClient>()
  private readonly sent = new DeltaList<Presence>((a, b) => a.name === b.name && a.where === b.where)
  private nextMs = 0

  show(viewer: LobbyClient, lobby: LobbyApi): void {
    this.sent.set(firstPeople(lobby))
    if (this.viewers.size === 0) this.sent.takeChanges()
    this.viewers.add(viewer)
    viewer.sendMessage(messageOf(this.sent.whole))
  }

  drop(viewer: LobbyClient): void {
    this.viewers.delete(viewer)
  }

  update(lobby: LobbyApi, nowMs: number): void {
    if (this.viewers.size === 0 || nowMs < this.nextMs) return
    this.sent.set(firstPeople(lobby))
    const changes = this.sent.takeChanges(isLarge(lobby) ? MAX_ADDED : MAX_PRESENT)
    if (isEmpty(changes)) return
    const bytes = LobbyClient.sendToAll(this.viewers, messageOf(changes))
    this.nextMs = nowMs + Math.max(EVERY_MS, pauseAfter('present', bytes, lobby))
  }
}

function firstPeople(lobby: LobbyApi): Presence[] {
  const people: Presence[] = []
  for (const person of lobby.present()) if (person.where !== AWAY && people.push(person) === MAX_PRESENT) break
  return people
}

function messageOf({ all, put, gone }: ItemChanges<Presence>): LobbyServerMessage {
  // Clients may not see the other fields.
  return { t: 'present', all, put: put.map(({ id, name, where }) => ({ id, name, where })), gone }
}
