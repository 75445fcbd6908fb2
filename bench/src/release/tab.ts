/** A browser tab with the game's page and its lobby. It reloads when the SDK says so. */
import { setTimeout as wait } from 'node:timers/promises'
import type { Lobby } from '@tickmesh/client'
import { type LobbyPlace, NetError } from '@tickmesh/shared'
import { Page } from './page.ts'
import type { ReleasedCluster } from './released-cluster.ts'

/** What a reload takes, besides the request for the page. */
export const LOAD_MS = 500
/** If the page has stopped reloading by itself, the player presses its button after this time. */
const BUTTON_MS = 1_000
const LOOK_MS = 10

export interface OpenPage {
  readonly page: Page
  readonly lobby: Lobby
  /** The seat in the match that the party's leader has found. */
  called: LobbyPlace | undefined
  onCalled: () => void
}

function isOtherVersion(error: unknown): error is NetError {
  return error instanceof NetError && error.code === 'SCHEMA_MISMATCH'
}

export class Tab {
  reloads = 0
  readonly #cluster: ReleasedCluster
  readonly #storage = new Map<string, string>()
  #page: Page | undefined
  #open: OpenPage | undefined
  #failure: unknown
  #isClosed = false

  constructor(cluster: ReleasedCluster) {
    this.#cluster = cluster
    void this.#load()
  }

  /** Waits for a page that is in the lobby, and is not about to reload. Rejects if the lobby refuses it for good. */
  async ready(): Promise<OpenPage> {
    for (;;) {
      if (this.#failure !== undefined) throw this.#failure
      const state = this.#open?.page.reloads.state
      if (this.#open !== undefined && state !== 'reloading' && state !== 'asking') return this.#open
      await wait(LOOK_MS)
    }
  }

  /** Does something on the page. If the page is reloaded meanwhile, or must reload, does it again on the next one. */
  async use<T>(act: (open: OpenPage) => Promise<T>): Promise<T> {
    for (;;) {
      const open = await this.ready()
      try {
        return await open.page.whileOpen(act(open))
      } catch (error) {
        if (isOtherVersion(error)) open.page.reloads.refused(error)
        else if (!open.page.isGone) throw error
        await wait(LOOK_MS)
      }
    }
  }

  close(): void {
    this.#isClosed = true
    this.#failure ??= new Error('the tab is closed.')
    this.#open?.lobby.close()
    this.#page?.unload()
  }

  async #load(): Promise<void> {
    const version = await this.#cluster.pageVersion(this.reloads > 0).catch((error: unknown) => {
      this.#failure = error
    })
    if (version === undefined || this.#isClosed) return
    const page = new Page(version, this.#cluster, this.#storage, () => this.#reload(page))
    this.#page = page
    page.reloads.onChange((state) => {
      if (state === 'asking') page.host.at(page.host.now() + BUTTON_MS, page.reloads.reload)
    })
    page.lobby().then(
      (lobby) => {
        if (page.isGone) return
        const open: OpenPage = { page, lobby, called: undefined, onCalled: () => {} }
        lobby.onCalled((place) => {
          open.called = place
          open.onCalled()
        })
        this.#open = open
      },
      (error: unknown) => {
        if (!page.isGone && !isOtherVersion(error)) this.#failure = error
      },
    )
  }

  #reload(page: Page): void {
    this.reloads++
    this.#open = undefined
    page.unload()
    setTimeout(() => this.#load(), LOAD_MS)
  }
}
