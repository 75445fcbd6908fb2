import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { IS_WINDOWS } from '../../../../scripts/rigs/windows.ts'
import { MembershipFile } from '../../../src/cluster/net/membership-file.ts'

const memory = { generation: 7, number: 3, voterNames: ['a', 'b', 'c'], nextVoterNames: ['a', 'b'] }

/** Windows opens a folder as a file, and refuses only the write. */
const IS_A_FOLDER = IS_WINDOWS ? /EISDIR|EBADF|EPERM|EINVAL/ : 'EISDIR'

describe('the membership file', () => {
  let folder: string
  let path: string
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'view-'))
    path = join(folder, 'arena.view.json')
  })
  afterEach(() => rmSync(folder, { recursive: true }))

  it('returns all that was written, including a vote that is not decided yet', () => {
    const file = new MembershipFile(folder, 'arena')
    expect(file.read()).toBeUndefined()
    file.write(memory)
    expect(new MembershipFile(folder, 'arena').read()).toEqual(memory)
    expect(new MembershipFile(folder, 'another').read()).toBeUndefined()
  })

  it('needs no new space on the disk for later writes', () => {
    const file = new MembershipFile(folder, 'arena')
    const used = () => readdirSync(folder).map((name) => statSync(join(folder, name)).ino)
    file.read()
    file.write(memory)
    const before = used().sort()
    for (let number = 4; number < 9; number++) {
      file.write({ ...memory, number })
      expect(used().sort()).toEqual(before)
      expect(file.read()?.number).toBe(number)
    }
    expect(readdirSync(folder)).toEqual(['arena.view.json', 'arena.view.json.next'])
  })

  it('reads the file of an earlier release', () => {
    writeFileSync(path, `${JSON.stringify(memory)}\n`)
    expect(new MembershipFile(folder, 'arena').read()).toEqual(memory)
  })

  it('ignores what a crash left beside it', () => {
    const file = new MembershipFile(folder, 'arena')
    file.write(memory)
    writeFileSync(`${path}.next`, '{"generation":7,"num')
    writeFileSync(`${path}.old`, readFileSync(path))
    expect(new MembershipFile(folder, 'arena').read()).toEqual(memory)
    file.write({ ...memory, number: 4 })
    expect(new MembershipFile(folder, 'arena').read()?.number).toBe(4)
  })

  it('keeps the old data if the new ones cannot be written', () => {
    const file = new MembershipFile(folder, 'arena')
    file.write(memory)
    rmSync(`${path}.next`)
    mkdirSync(`${path}.next`)
    expect(() => file.write({ ...memory, number: 4 })).toThrow(IS_A_FOLDER)
    expect(file.read()).toEqual(memory)
  })

  it('forgets that this shard was alone if it cannot save that others have joined', () => {
    const file = new MembershipFile(folder, 'arena')
    const alone = { generation: 7, number: 1, voterNames: ['a'] }
    file.write(alone)
    expect(readdirSync(folder)).toEqual(['arena.view.json'])
    mkdirSync(`${path}.next`)
    expect(() => file.write({ ...alone, number: 2 }, 'a')).toThrow(IS_A_FOLDER)
    expect(() => file.write(memory, 'b')).toThrow(IS_A_FOLDER)
    expect(new MembershipFile(folder, 'arena').read()).toEqual(alone)
    expect(() => file.write({ ...alone, nextVoterNames: ['a', 'b'] }, 'a')).toThrow(IS_A_FOLDER)
    expect(existsSync(path)).toBe(false)
    rmSync(`${path}.next`, { recursive: true })
    file.write(memory)
    expect(file.read()).toEqual(memory)
  })

  it('refuses a folder that is a file, and says what to do', () => {
    writeFileSync(path, 'x')
    expect(() => new MembershipFile(path, 'arena').read()).toThrow(
      /cannot write to the folder.*A file is where the folder should be.*dataDir/s,
    )
  })

  it('notices that its folder was removed, or replaced by a file', async () => {
    const inner = join(folder, 'data')
    const file = new MembershipFile(inner, 'arena')
    const isThere = () => new Promise<boolean>((resolve) => file.look(resolve))
    file.read()
    file.write(memory)
    expect(await isThere()).toBe(true)
    rmSync(inner, { recursive: true })
    expect(await isThere()).toBe(false)
    writeFileSync(inner, '')
    expect(await isThere()).toBe(false)
    expect(() => file.write(memory)).toThrow(IS_WINDOWS ? 'ENOENT' : 'ENOTDIR')
  })

  it.each(['', '{', '[]', '{"generation":1}', '{"generation":1,"number":1,"voterNames":[1]}'])(
    'throws BAD_STATE if it is damaged: %s',
    (text) => {
      writeFileSync(path, text)
      expect(() => new MembershipFile(folder, 'arena').read()).toThrow('BAD_STATE')
    },
  )
})
