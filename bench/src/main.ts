/**
 * `npm run bench -- <command> [--json] ...` runs one bench. With --json the last line printed is one JSON object. The
 * exit code is 1 if an option is wrong or the bench fails.
 */
import { styleText } from 'node:util'
import { problemText } from './problem-text.ts'

const commands: Readonly<Record<string, () => Promise<{ run(args: readonly string[]): Promise<void> }>>> = {
  breadth: () => import('./breadth/breadth.ts'),
  cards: () => import('./cards/cards.ts'),
  codec: () => import('./codec/main.ts'),
  cores: () => import('./cores/cores.ts'),
  corrections: () => import('./genres/corrections.ts'),
  genres: () => import('./genres/genres.ts'),
  gossip: () => import('./gossip/gossip.ts'),
  failover: () => import('./failover/failover.ts'),
  fights: () => import('./fights/fights.ts'),
  figures: () => import('./published/main.ts'),
  film: () => import('./film/film.ts'),
  interest: () => import('./interest/interest.ts'),
  handover: () => import('./restart/handover.ts'),
  hostile: () => import('./hostile/hostile.ts'),
  latency: () => import('./latency/latency.ts'),
  links: () => import('./links/links.ts'),
  load: () => import('./load/load.ts'),
  logging: () => import('./restart/logging.ts'),
  memory: () => import('./memory/memory.ts'),
  overload: () => import('./overload/overload.ts'),
  peers: () => import('./peers/peers.ts'),
  physics: () => import('./physics/physics.ts'),
  proxy: () => import('./proxy/proxy.ts'),
  quality: () => import('./quality/quality.ts'),
  release: () => import('./release/release.ts'),
  report: () => import('./report-page/command.ts'),
  restart: () => import('./restart/restart.ts'),
  resume: () => import('./restart/resume.ts'),
  rollback: () => import('./rollback/rollback.ts'),
  saves: () => import('./saves/saves.ts'),
  scale: () => import('./scale/scale.ts'),
  size: () => import('./size/size.ts'),
  soak: () => import('./soak/soak.ts'),
  train: () => import('./codec/train.ts'),
  upload: () => import('./upload/upload.ts'),
  webrtc: () => import('./soak/webrtc.ts'),
  world: () => import('./world/world.ts'),
}

const [name = '', ...args] = process.argv.slice(2)
const load = Object.hasOwn(commands, name) ? commands[name] : undefined
if (load === undefined) {
  console.error(`usage: npm run bench -- <${Object.keys(commands).join('|')}> [--json]`)
  process.exitCode = 1
} else {
  try {
    const command = await load()
    await command.run(args)
  } catch (error) {
    console.error(styleText('red', problemText(error), { stream: process.stderr }))
    process.exitCode = 1
  }
}
