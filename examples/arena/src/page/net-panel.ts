/**
 * Adds the net graph (F3) with sliders that make the network worse. The page's URL can set them, for each direction:
 * `?delay=50&jitter=10&loss=0.02&bandwidth=8000` (ms, ms, share, bytes a second). Invalid values are ignored, and the
 * page says so.
 */
import type { Room } from '@tickmesh/client'
import { type BadNetwork, badNetwork, type NetGraph, netGraph } from '@tickmesh/client/netgraph'
import { type ImpairmentOptions, NetError } from '@tickmesh/shared'
import { Impairment } from '@tickmesh/shared/internal'
import type { ArenaShape } from '../game.ts'

const asked = { delay: 'delayMs', jitter: 'jitterMs', loss: 'loss', bandwidth: 'bandwidth' } as const

interface Asked {
  readonly options: ImpairmentOptions
  /** Which values were ignored and why; empty if all were valid. */
  readonly refused: string
}

function fromAddress(search: string): Asked {
  const options: Record<string, number> = {}
  const refused: string[] = []
  for (const [name, option] of Object.entries(asked)) {
    const text = new URLSearchParams(search).get(name)
    if (text === null || text === '') continue
    const value = Number(text)
    try {
      new Impairment({ [option]: value })
      options[option] = value
    } catch (error) {
      refused.push(`${name}=${text}: ${error instanceof NetError ? error.remedy : error}`)
    }
  }
  return { options, refused: refused.length === 0 ? '' : `Ignored in the page's URL: ${refused.join(' ')}` }
}

export class NetPanel {
  /** The simulated bad network between this page and the server. All matches share it. */
  readonly network: BadNetwork
  readonly refused: string
  private graph: NetGraph | undefined
  private open = false

  constructor() {
    const { options, refused } = fromAddress(window.location.search)
    this.network = badNetwork(options)
    this.refused = refused
  }

  /** Adds the net graph to a match. It is open if it was open in the previous match. */
  watch(room: Room<ArenaShape>): void {
    this.graph = netGraph(room, { network: this.network, open: this.open })
  }

  stop(): void {
    this.open = this.graph?.shown ?? false
    this.graph?.remove()
    this.graph = undefined
  }
}
