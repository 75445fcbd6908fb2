import { expect, it, onTestFinished, vi } from 'vitest'
import { type RowResult, run } from '../src/breadth/breadth.ts'
import { ROWS } from '../src/breadth/rows.ts'

async function measured(...args: string[]): Promise<RowResult[]> {
  const log = vi.spyOn(console, 'log').mockImplementation(() => {})
  onTestFinished(() => log.mockRestore())
  await run([...args, '--json'])
  return JSON.parse(log.mock.lastCall?.[0]).rows
}

it('measures every row', async () => {
  const rows = await measured('--scale', '0.25')
  expect(rows.map(({ name }) => name)).toEqual(ROWS.map(({ name }) => name))
  expect(rows.filter(({ failure, cells }) => failure || !cells.every(({ cpuMs }) => cpuMs >= 0))).toEqual([])
}, 900_000)

it('finds that one changed row of 1,000 costs a client less than 10 kB/s', async () => {
  const [row] = await measured('one row changes')
  expect(row?.sizes[1]).toBe(1_000)
  expect(row?.cells[1]?.also?.['kB/s']).toSatisfy((rate) => rate > 1 && rate < 10)
}, 120_000)

it('refuses a word that chooses no row', async () => {
  await expect(run(['pelets'])).rejects.toThrow('No row has "pelets" in its name.')
})
