/** Plays a built game in Chromium, in the regions of `tickmesh cluster --regions`. */
import { afterAll, beforeAll, expect, it } from 'vitest'
import { launchChromium } from '../../../scripts/rigs/launch-chromium.ts'
import { SampleProject } from '../cli/sample-project.ts'
import { clusterIn, startCluster } from './cluster-command.ts'

const PATIENCE = { timeout: 30_000 }
const project = new SampleProject()
project.write({
  'src/page.ts': `
    import { keepPlaying, lobby, pingRegions, roomAddress } from 'tickmesh/client'
    import { game } from './game.ts'

    // The trial replaces these URLs. Nothing listens at them.
    const regions = { us: 'ws://127.0.0.1:1', eu: 'ws://127.0.0.1:2' }
    const address = roomAddress({ url: regions })
    const hall = await lobby(game, regions)
    Object.assign(window, { pings: () => pingRegions(regions) })
    if (!address.place) address.enter(await hall.quickMatch())
    keepPlaying(game, address.place ?? regions, { resumeAfterReload: true }, (room) => {
      document.title = [hall.region, room.region, room.id, room.seat].join(' ')
    })
  `,
})
beforeAll(async () => expect(await project.run('build').exited).toBe(0), 120_000)
afterAll(() => project.remove())

it('a page plays in the nearest region, keeps its seat in a reload, and falls back when that region dies', async (context) => {
  const cluster = await startCluster(
    clusterIn(project.folder),
    '--regions',
    'us=200,eu=20',
    '--bots',
    '0',
    '--database',
    'memory',
  )
  context.onTestFinished(() => void cluster.child.kill('SIGKILL'))
  const browser = await launchChromium()
  context.onTestFinished(() => browser.close())
  const leases = () => {
    cluster.order('show')
    return cluster.output.slice(cluster.output.lastIndexOf('region us,')).match(/1 shard, one membership/g)?.length
  }
  await expect.poll(leases, { timeout: 60_000, interval: 500 }).toBe(2)
  const tabs = await browser.newContext()
  const open = async (url: string) => {
    const page = await tabs.newPage()
    await page.goto(url)
    return page
  }
  const home = `http://127.0.0.1:${cluster.port}/`
  const page = await open(home)
  await expect.poll(() => page.title(), PATIENCE).toMatch(/^eu eu /)
  const title = await page.title()
  expect(page.url()).toBe(`${home}#eu.${title.split(' ')[2]}`)
  const [, us] = await page.evaluate<{ region: string; pingMs: number }[]>('pings()')
  expect([us?.region, (us?.pingMs ?? 0) >= 198]).toEqual(['us', true])
  await page.reload()
  await expect.poll(() => page.title(), PATIENCE).toBe(title)

  const invited = await open(`${home}#us.kitten`)
  await expect.poll(() => invited.title(), PATIENCE).toMatch(/^eu us kitten /)

  cluster.order('region eu')
  cluster.order('kill 1')
  await expect.poll(() => cluster.output, PATIENCE).toContain('[eu] shard-1 has ended')
  const late = await open(home)
  await expect.poll(() => late.title(), PATIENCE).toMatch(/^us us /)
  await tabs.close()
  cluster.order('quit')
  expect(await cluster.exited).toBe(0)
}, 180_000)
