/** Runs the entry point of the Dockerfile with the variables of the Compose file, on loopback and from the sources. */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { join as joinRoom } from 'tickmesh/client'
import { expect, it, onTestFailed, onTestFinished } from 'vitest'
import { parse } from 'yaml'
import { parseDockerfile } from '../../../scripts/rigs/carried-out-dockerfile.ts'
import { freePortsInARow } from '../../../scripts/rigs/free-ports.ts'
import { game } from '../cli/sample-game/src/game.ts'
import type { SampleProject } from '../cli/sample-project.ts'
import { builtProject } from '../supervisor/machine-rig.ts'

const TOKEN = '0123456789abcdef'
const FAKE_MACHINE = `const os = require('node:os')
os.availableParallelism = () => Number(process.env.CORES)
os.totalmem = process.constrainedMemory = () => 8e9
require('node:module').syncBuiltinESMExports()`

async function deployed(more = ''): Promise<SampleProject> {
  const project = await builtProject(`export const options = { webrtc: 'auto', database: 'data/code.db' }\n${more}`)
  const scripts = { start: 'tickmesh start --path /play' }
  project.write({
    'package.json': JSON.stringify({
      type: 'module',
      scripts,
      dependencies: { tickmesh: '*', 'node-datachannel': '*' },
    }),
    'package-lock.json': '{}',
    '.env': 'TICKMESH_DATABASE=memory',
    'machine.cjs': FAKE_MACHINE,
  })
  await project.run('deploy', 'compose', '--domain', 'game.example.com').prints(/Left out +TICKMESH_DATABASE/)
  project.write({ '.env': '' })
  return project
}

/** `given` stands for the `.env` of the machine. */
async function start(project: SampleProject, given: Record<string, string>) {
  const read = (name: string) => readFileSync(join(project.folder, name), 'utf8')
  const envFile: Record<string, string> = {
    TICKMESH_WEBRTC_PORT_RANGE: `${await freePortsInARow(3)}`,
    TICKMESH_WEBRTC_BIND_ADDRESS: 'localhost',
    TICKMESH_CONSOLE_CHANGE_TOKENS: `admin:${TOKEN}`,
    ...given,
  }
  const ofImage = [...read('Dockerfile').matchAll(/^ENV (\w+)="(.*)"$/gm)].map((found) => found.slice(1))
  const yaml = read('compose.yaml').replaceAll(/\$\{(\w+):-([^}]*)\}/g, (_all, name, usual) => envFile[name] ?? usual)
  const here = { TICKMESH_PORT: '0', NODE_OPTIONS: '--require ./machine.cjs' }
  Object.assign(project.variables, Object.fromEntries(ofImage), envFile, parse(yaml).services.game.environment, here)
  const [shell, , line] = JSON.parse(parseDockerfile(read('Dockerfile')).at(-1)?.text ?? '')
  project.write({ 'entry.sh': line.replace(/node \S+ \S+tickmesh\.js/, 'tickmesh') })
  const command = project.runScript(`exec ${shell} entry.sh`)
  onTestFailed(() => void process.stderr.write(command.text()))
  const [, page = ''] = await command.prints(/The game is at (\S+)/)
  return { command, page }
}

it.each([
  ['2', 'memory', 'data/code.db'],
  ['3', 'data/real.db', 'data/real.db'],
])(
  'with %s cores and the database %s, it saves in %s, plays by WebRTC, and opens the console',
  async (CORES, TICKMESH_DATABASE, file) => {
    const project = await deployed()
    const { command, page } = await start(project, { CORES, TICKMESH_DATABASE })
    for (const room of 'abcdef') {
      const player = await joinRoom(game, `${page.replace('http', 'ws')}/play`, { room, link: 'webrtc' })
      onTestFinished(() => void player.leave())
    }
    expect(command.text().includes('3 shards run')).toBe(CORES === '3')
    expect(existsSync(join(project.folder, file))).toBe(true)
    const proxied = { 'Content-Type': 'application/json', 'X-Forwarded-For': '203.0.113.7' }
    const ask = async (path: string, more = {}, body = '{}') =>
      (await fetch(page + path, { method: 'POST', body, headers: { ...proxied, ...more } })).status
    expect(await ask('/dashboard/api/session')).toBe(401)
    expect(await ask('/dashboard/api/overview', { Authorization: `Bearer ${TOKEN}` })).toBe(200)
    // WebRTC is still optional, so a player who cannot reach it gets no error.
    expect(await ask('/play/rtc', {}, '{"sdp":""}')).toBe(200)
  },
)

it('a game that opens a port of its own stays one process on many cores', async () => {
  const project = await deployed("import { createServer } from 'node:net'\ncreateServer().listen(0, '127.0.0.1')")
  const { command } = await start(project, { CORES: '3' })
  expect(command.text()).toContain('a port of its own')
})
