/** A server with WebRTC, which runs in a network namespace of its own. */
import { type Server, serve } from '@tickmesh/server'
import { answerParent } from '../../../bench/src/parent.ts'
import { type Counted, game, rules } from './game.ts'

export type LossyServer = typeof functions

let server: Server<Counted> | undefined

async function listen({ host, files }: { host: string; files: Record<string, string> }): Promise<string> {
  server = await serve(game, rules, {
    host,
    webrtc: true,
    development: false,
    log: () => {},
    handleRequest({ url = '' }, response) {
      const type = url.endsWith('.js') ? 'text/javascript' : 'text/html'
      response.writeHead(url in files ? 200 : 404, { 'Content-Type': type }).end(files[url])
    },
  })
  return `http://${host}:${server.port}/index.html`
}

const shots = () => server?.rooms.get('main')?.world.hero.ownedBy(1)?.shots

const functions = answerParent({ ready() {}, listen, shots }, async () => server?.close())
