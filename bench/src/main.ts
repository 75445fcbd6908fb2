/**
 * `npm run bench -- <command> [--json] ...` runs one bench. With --json the last line printed is one JSON object. The
 * exit code is 1 if an option is wrong or the bench fails.
 */
import { styleText } from 'node:util'
import { problemText } from './problem-text.ts'

const commands: Readonly<Record<string, () => Promise<{ run(args: readonly string[]): Promise<void> }>>> = {
  breadth: () => import('./breadth/breadth.ts'),
  cards: () => import('./cards/cards.ts'),
  cores: () => import('./cores/cores.ts'),
  corrections: () => import('./corrections.ts'),
  failover: () => import('./failover/failover.ts'),
  figures: () => import('./published/main.ts'),
  film: () => import('./film/film.ts'),
  interest: () => import('./interest/interest.ts'),
  latency: () => import('./latency/latency.ts'),
  load: () => import('./load/load.ts'),
  peers: () => import('./peers/peers.ts'),
  proxy: () => import('./proxy/proxy.ts'),
  quality: () => import('./quality/quality.ts'),
  restart: () => import('./restart/restart.ts'),
  scale: () => import('./scale/scale.ts'),
  size: () => import('./size/size.ts'),
  train: () => import('./train.ts'),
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
