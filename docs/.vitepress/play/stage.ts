/** Plays a project of the guide in the page: one server, several players side by side, and a network to worsen. */
import type { Bots, Game, Rules, Shape } from 'tickmesh'
import { type BadNetwork, badNetwork } from 'tickmesh/netgraph'
import { pageServer } from '../../../tickmesh/src/local/in-browser-server.ts'

/** What `src/server.ts` or `src/game.ts` of the project exports. */
export interface GameCode {
  readonly game: Game
  readonly rules: Rules<Shape>
  readonly bots?: Bots<Shape>
}

/** What the pages of the players use instead of a connection. They are frames of the stage. */
export type Stage = Pick<ReturnType<typeof pageServer>, 'prepare' | 'connect'> & Pick<BadNetwork, 'wrapLink'>

declare global {
  interface Window {
    tickmeshStage?: Stage
  }
}

/**
 * Starts the server, and opens the page `player.html` once for each player. A page of the guide may have several
 * stages, so each plays only while the reader sees it, and begins anew afterwards.
 */
export function openStage(code: GameCode, players: number): void {
  const network = badNetwork()
  const row = document.createElement('main')
  document.body.append(
    row,
    networkSlider((rttMs) => network.change({ delayMs: rttMs / 2 })),
  )
  let close: (() => void) | undefined
  const watch = new IntersectionObserver((changes) => {
    const isSeen = changes.at(-1)?.isIntersecting === true
    if (isSeen) close ??= play(code, players, row, network)
    else {
      close?.()
      close = undefined
    }
  })
  watch.observe(row)
}

/** Returns a function that ends the match. */
function play({ game, rules, bots }: GameCode, players: number, row: HTMLElement, network: BadNetwork): () => void {
  const server = pageServer(game, rules, { bots })
  window.tickmeshStage = { prepare: server.prepare, connect: server.connect, wrapLink: network.wrapLink }
  for (let player = 1; player <= players; player++) {
    const frame = document.createElement('iframe')
    frame.src = 'player.html'
    frame.title = `Player ${player}`
    row.append(frame)
  }
  return () => {
    row.replaceChildren()
    server.close()
  }
}

function networkSlider(change: (rttMs: number) => void): HTMLElement {
  const slider = document.createElement('input')
  const value = document.createElement('output')
  Object.assign(slider, { type: 'range', min: '0', max: '400', step: '20', value: '0' })
  const show = () => {
    value.value = `${slider.value} ms`
    change(slider.valueAsNumber)
  }
  slider.oninput = show
  show()
  const label = document.createElement('label')
  label.append('Round trip to the server ', slider, value)
  return label
}
