/** `tickmesh start --shards` in a sample project, and players on it. */
import { type JoinOptions, join } from 'tickmesh/client'
import { expect, onTestFailed, onTestFinished } from 'vitest'
import { isRunning } from '../../src/processes/is-process-running.ts'
import { game } from '../cli/sample-game/src/game.ts'
import { SampleProject } from '../cli/sample-project.ts'

export const PATIENCE = { timeout: 40_000 }

/** A room's greeting is a random text that it gets once. So it shows whether a match is still the same. */
export async function builtProject(more = ''): Promise<SampleProject> {
  const project = SampleProject.light()
  onTestFinished(() => project.remove())
  project.change('src/game.ts', "greeting: 'hello'", 'greeting: room.attributes.greeting || String(room.random())')
  project.change('src/game.ts', 'onJoin(', 'rests: false, onJoin(')
  project.write({ 'src/server.ts': `export { game, rules } from './game.ts'\n${more}` })
  expect(await project.run('build').exited).toBe(0)
  return project
}

export async function startMachine(project: SampleProject, ...flags: string[]) {
  const command = project.run('start', '--shards=2', '--port=0', '--host=127.0.0.1', '--log-level=info', ...flags)
  onTestFailed(() => void process.stderr.write(command.text()))
  const [, page = ''] = await command.prints(/The game is at (\S+)/)
  const url = `${page.replace('http', 'ws')}/tickmesh`
  const text = async (path: string) => (await (await fetch(page + path)).text()).trim()
  const play = async (room: string, options: Pick<JoinOptions<never>, 'link' | 'wrapLink'> = {}) => {
    const joined = await join(game, url, { room, ...options })
    onTestFinished(() => void joined.leave())
    return joined
  }
  return {
    command,
    page,
    url,
    text,
    play,
    pids: () => [...command.text().matchAll(/runs as process (\d+)/g)].map(([, pid]) => Number(pid)).filter(isRunning),
    /** Waits until all shards are ready, and all rooms have standbys. */
    async whole() {
      await expect.poll(() => text('/readyz').catch(String), PATIENCE).toBe('ready')
      await expect.poll(() => text('/metrics'), PATIENCE).not.toMatch(/rooms_unsafe\S+ [1-9]/)
    },
    /** Joins four rooms twice. The returned function checks that all players go on in their matches and seats. */
    async fill(options: Parameters<typeof play>[1] = {}) {
      const players: Awaited<ReturnType<typeof play>>[] = []
      for (const room of 'aabbccdd') players.push(await play(room, options))
      const places = () => players.map(({ open, seat, attributes }) => [open, seat, attributes.greeting])
      const before = places()
      const goOn = async () => {
        const bytes = players.map(({ stats }) => stats.bytesIn)
        const isBack = () =>
          players.map(({ stats, connection }, at) => stats.bytesIn > (bytes[at] ?? 0) && connection.state)
        await expect.poll(isBack, PATIENCE).toEqual(players.map(() => 'connected'))
        expect(places()).toEqual(before)
      }
      return { players, goOn }
    },
  }
}
