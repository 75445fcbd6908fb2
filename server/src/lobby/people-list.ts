/** Sends the list of people to the lobby clients that want it: first the whole list, then changes, at most once a second. */
import type { LobbyPerson } from '@tickmesh/shared'
import type { LobbyApi, Presence } from '../cluster/lobby/lobby-api.ts'
import { MAX_PRESENT } from '../cluster/lobby/own-people.ts'
import { AWAY } from '../cluster/lobby/people.ts'
import { pauseAfter } from './list-pace.ts'
import { LobbyClient } from './lobby-client.ts'
import { SentItems } from './sent-items.ts'

const EVERY_MS = 1_000

export class PeopleList {
  private readonly viewers = new Set<LobbyClient>()
  private readonly sent = new SentItems<Presence>((a, b) => a.name === b.name && a.where === b.where)
  private nextMs = 0

  show(viewer: LobbyClient, lobby: LobbyApi): void {
    this.sent.set(firstPeople(lobby))
    if (this.viewers.size === 0) this.sent.takeChanges()
    this.viewers.add(viewer)
    viewer.sendMessage({ t: 'present', all: true, put: this.sent.items.map(shown), gone: [] })
  }

  drop(viewer: LobbyClient): void {
    this.viewers.delete(viewer)
  }

  update(lobby: LobbyApi, nowMs: number): void {
    if (this.viewers.size === 0 || nowMs < this.nextMs) return
    this.sent.set(firstPeople(lobby))
    const { put, gone } = this.sent.takeChanges()
    if (put.length === 0 && gone.length === 0) return
    const bytes = LobbyClient.sendToAll(this.viewers, { t: 'present', all: false, put: put.map(shown), gone })
    this.nextMs = nowMs + Math.max(EVERY_MS, pauseAfter('present', bytes, lobby))
  }
}

function firstPeople(lobby: LobbyApi): Presence[] {
  const people: Presence[] = []
  for (const person of lobby.present()) if (person.where !== AWAY && people.push(person) === MAX_PRESENT) break
  return people
}

/** Clients may not see the other fields. */
function shown({ id, name, where }: Presence): LobbyPerson {
  return { id, name, where }
}
