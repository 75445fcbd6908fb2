/**
 * `tickmesh/client` for the players' pages: the whole entry, but they join the server that runs in the stage around them.
 * Each frame has classes of its own, so `instanceof` fails for what another frame has made. That is why each player runs
 * its own client, and gets only bytes from the stage.
 */
import { joinOver, spectateOver } from '@tickmesh/client'
import type { Link } from '@tickmesh/shared/internal'
import type { Game, Shape } from 'tickmesh'
import * as client from '../../../tickmesh/src/client.ts'
import { pageHost } from '../../../tickmesh/src/local/browser-host.ts'
import type { Stage } from './stage.ts'

export * from '../../../tickmesh/src/client.ts'

export async function join<S extends Shape>(game: Game<S>, _url: string, options?: client.JoinOptions<S>) {
  const usual = await prepare()
  return joinOver(game, stage().connect(), pageHost(), { ...usual, ...options })
}

export const spectate: typeof client.spectate = async (game, _url, options) => {
  const usual = await prepare()
  return spectateOver(game, stage().connect(), pageHost(), { ...usual, ...options })
}

export const keepPlaying: typeof client.keepPlaying = (game, _where, options, play) =>
  client.keepPlaying(game, (asked) => join(game, '', asked), options, play)

async function prepare() {
  const wrapLink: Stage['wrapLink'] = (link, host) => intoThisFrame(stage().wrapLink(link, host))
  return { ...(await stage().prepare()), wrapLink }
}

/** Copies each message that arrives into an array of this frame. The stage's link does so in the other direction. */
function intoThisFrame(link: Link): Link {
  return {
    ordered: link.ordered,
    get bufferedBytes() {
      return link.bufferedBytes
    },
    send: (lane, bytes) => link.send(lane, bytes),
    close: (reason) => link.close(reason),
    attach: (receiver) =>
      link.attach({
        onMessage: (lane, bytes) => receiver.onMessage(lane, new Uint8Array(bytes)),
        onClose: (reason) => receiver.onClose(reason),
      }),
  }
}

function stage(): Stage {
  const { tickmeshStage } = window.parent
  if (tickmeshStage === undefined) throw new Error('this page plays only inside of a page of the guide.')
  return tickmeshStage
}
