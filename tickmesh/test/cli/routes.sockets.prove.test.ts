/** The commands that serve a project answer its `routes`, and its page. */
import { expect, it, onTestFinished, vi } from 'vitest'
import { startMachine } from '../supervisor/machine-rig.ts'
import { SampleProject } from './sample-project.ts'

vi.setConfig({ testTimeout: 180_000 })
const LOCAL = ['--port', '0', '--host', '127.0.0.1']

function projectWithRoutes(): SampleProject {
  const project = SampleProject.light()
  onTestFinished(() => project.remove())
  project.write({
    'src/server.ts': `export { game, rules } from './game.ts'
      export const routes = {
        '/api/:name': async (request, { server, params }) =>
          new Response(['first', request.method, params.name, await request.text(), server.cluster?.name].join(' ').trim()),
      }
      export const options = {
        handleRequest: (request, response, next) => (request.url === '/own' ? response.end('own') : next()),
      }`,
  })
  return project
}

async function textOf(url: string, init?: RequestInit): Promise<string> {
  return (await fetch(url, init)).text()
}

it('dev passes on the requests of routes, also from other machines and after an edit', async () => {
  const project = projectWithRoutes()
  const [, origin = ''] = await project.run('dev', ...LOCAL).prints(/(http:\S+)\//)
  for (const headers of [{}, { 'x-forwarded-for': '203.0.113.7' }]) {
    expect(await textOf(`${origin}/api/a`, { headers })).toBe('first GET a')
    for (const method of ['POST', 'DELETE']) {
      const inChunks = { body: new Blob(['raw']).stream(), duplex: 'half' as const }
      for (const body of [{ body: 'raw' }, inChunks])
        expect(await textOf(`${origin}/api/a`, { method, headers, ...body })).toBe(`first ${method} a raw`)
    }
    expect(await textOf(`${origin}/`, { headers })).toContain('<script')
  }
  project.change('src/server.ts', "'first'", "'second'")
  await expect.poll(() => textOf(`${origin}/api/a`), { timeout: 60_000 }).toBe('second GET a')
})

it('start answers routes, then handleRequest, then the page, alone and with shards', async () => {
  const project = projectWithRoutes()
  expect(await project.run('build').exited).toBe(0)
  const single = project.run('start', ...LOCAL)
  const [, origin = ''] = await single.prints(/The game is at (http:[^/]*\/\/[^/\s]+)/)
  const check = async (at: string, shard: string) => {
    expect(await textOf(`${at}/api/a`, { method: 'POST', body: 'raw' })).toMatch(
      new RegExp(`^first POST a raw${shard}$`),
    )
    expect(await textOf(`${at}/own`)).toBe('own')
    expect(await textOf(`${at}/`)).toContain('<script')
    expect((await fetch(`${at}/missing.js`)).status).toBe(404)
  }
  await check(origin, '')
  const { page, whole } = await startMachine(project, '--no-keep-matches')
  await whole()
  await check(page, ' shard-[12]')
})
