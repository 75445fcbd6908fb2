/** The bots of the links bench. Those of both transports share this process, so that other load affects them equally. */
import { answerParent, setupFromParent } from '../parent.ts'
import { LinkMatch } from './link-match.ts'
import type { LinksPath, LinksPlan } from './links-plan.ts'
import type { ServerReport } from './server-process.ts'

export type LinksPlayers = typeof functions

const { players, seed } = setupFromParent<LinksPlan>()
const websocket = new LinkMatch({ kind: 'websocket', players, seed })
const webrtc = new LinkMatch({ kind: 'webrtc', players, seed })

const functions = answerParent(
  {
    ready() {},
    join: (urls: LinksPath['urls']) => Promise.all([websocket.join(urls.websocket), webrtc.join(urls.webrtc)]),
    begin(server: ServerReport) {
      websocket.begin(server.websocket)
      webrtc.begin(server.webrtc)
    },
    end: (server: ServerReport) => ({ websocket: websocket.end(server.websocket), webrtc: webrtc.end(server.webrtc) }),
  },
  () => Promise.allSettled([websocket.leave(), webrtc.leave()]),
)
