/**
 * Runs the attack bench against a real server process for a few seconds, and checks that it notices a failing server.
 */
import { expect, it } from 'vitest'
import { type AttackRunPlan, runAttack } from '../src/hostile/run-attack.ts'

const plan: AttackRunPlan = {
  transport: 'ws',
  webrtc: false,
  attacks: ['malformed', 'oversized', 'deep', 'wrongHello', 'httpGarbage', 'strangersPages'],
  players: 2,
  stretches: { lengthsMs: [2_500] },
  warmUpMs: 200,
  rehearsalMs: 0,
  restMs: 0,
  intensity: { kiloBytes: 500, messages: 500, connects: 30 },
  seed: 3,
}

it('the server drops each attacker with a reason, while honest players play on', async () => {
  const result = await runAttack(plan)
  expect(result.crashes).toBe(0)
  expect(result.honestDisconnects).toBe(0)
  expect(result.errorsLogged).toBe(0)
  expect(result.calm.ticks).toBeGreaterThan(10)
  expect(result.attack.tickLatenessP99Ms).toBeGreaterThan(0)
  const outcome = (name: string) => result.attacks.find((attack) => attack.name === name)
  expect(Object.keys(outcome('wrongHello')?.dropped ?? {})).toContain('SCHEMA_MISMATCH')
  expect(Object.keys(outcome('oversized')?.dropped ?? {}).join()).toContain('TOO_LARGE')
  expect(outcome('strangersPages')?.refused['HTTP 403']).toBeGreaterThan(0)
  expect(outcome('strangersPages')?.opened).toBe(0)
  for (const { name, opened, toldShare } of result.attacks) {
    if (name !== 'strangersPages') expect(opened, name).toBeGreaterThan(0)
    // A connection that sends broken HTTP may be closed without a reason.
    if (name !== 'httpGarbage') expect(toldShare, name).toBe(1)
  }
}, 60_000)

it('a lag switch gets no run through a laser, no head start, and no hit beyond the rewind', async () => {
  const { gains } = await runAttack({ ...plan, attacks: ['lagSwitch'], seeksGains: true })
  expect(gains).toMatchObject({ laserCrossings: gains?.attempts, unharmedCrossings: 0, headStartMs: 0 })
  expect(gains?.hits).toBeGreaterThan(0)
  // The server's ticks measure this time.
  expect(gains?.latestHitMs).toBeLessThanOrEqual(500)
}, 90_000)

it('a server that stands still shows in the starved frames', async () => {
  const result = await runAttack({ ...plan, attacks: ['strangersPages'], fault: 'stall' })
  // The fault comes in the first phase, which is a calm one.
  expect(result.calm.framesStarvedShare).toBeGreaterThan(0.05)
  expect(result.starvedFramesRise).toBeLessThan(-0.5)
}, 60_000)

it('a server that exits counts as a crash and as lost players', async () => {
  const result = await runAttack({ ...plan, fault: 'exit' })
  expect(result.crashes).toBe(1)
  expect(result.problems[0]).toContain('exit 3')
  expect(result.honestDisconnects).toBe(2)
}, 60_000)

it('an uncaught error counts as a crash, even if the server lives on', async () => {
  const result = await runAttack({ ...plan, attacks: ['strangersPages'], fault: 'throw' })
  expect(result.crashes).toBe(1)
  expect(result.problems[0]).toContain('a planted fault')
  expect(result.honestDisconnects).toBe(0)
}, 60_000)
