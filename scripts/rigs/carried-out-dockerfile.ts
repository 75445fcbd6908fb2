/**
 * Carries out a Dockerfile without Docker, for tests: copies what Docker would copy, runs the commands, and starts the
 * result, all in folders and with the Node of this machine. Base images and users are ignored.
 */
import { type ChildProcess, execFile, spawn } from 'node:child_process'
import { existsSync } from 'node:fs'
import { cp, mkdir, readdir, readFile, stat } from 'node:fs/promises'
import { join, posix } from 'node:path'
import { promisify } from 'node:util'
import dockerignore from '@balena/dockerignore'

interface Instruction {
  readonly name: string
  readonly text: string
}

interface Context {
  readonly folder: string
  readonly ignoreFile: string
}

interface Stage {
  /** Stands for the root of the stage's file system. */
  readonly root: string
  workdir: string
  readonly variables: Record<string, string>
  entrypoint: readonly string[]
  command: readonly string[]
}

export class CarriedOutImage {
  private readonly stage: Stage

  constructor(stage: Stage) {
    this.stage = stage
  }

  /** The folder that stands for the root of the image's file system. */
  get root(): string {
    return this.stage.root
  }

  /** Starts the image's program, as `docker run` does. `variables` are those of `--env`. `other` replaces its folder or entry point. */
  start(
    args: readonly string[],
    variables: Readonly<Record<string, string>>,
    other: Partial<Stage> = {},
  ): ChildProcess {
    const { entrypoint, command, root, workdir } = { ...this.stage, ...other }
    const [program = '', ...first] = [...entrypoint, ...(args.length === 0 ? command : args)]
    const cwd = join(root, workdir)
    return spawn(program === 'node' ? process.execPath : program, first, {
      cwd,
      env: { ...environment(this.stage), ...variables },
      stdio: ['ignore', 'pipe', 'pipe'],
    })
  }
}

/** Joins continued lines, and leaves out comments. */
export function parseDockerfile(text: string): readonly Instruction[] {
  const lines = text.split('\n').filter((line) => !/^\s*(#|$)/.test(line))
  return lines
    .join('\n')
    .replaceAll(/\\\n\s*/g, '')
    .split('\n')
    .map((line) => {
      const [, name = '', rest = ''] = /^\s*(\w+)\s+(.*?)\s*$/.exec(line) ?? []
      return { name: name.toUpperCase(), text: rest }
    })
}

/**
 * `folder` must be empty. It gets one folder for each stage. Each stage begins with `variables`, as from its base image.
 * `shortcuts` replace the commands of RUN lines that a test need not repeat.
 */
export async function carryOut(
  context: string,
  dockerfile: string,
  folder: string,
  variables: Readonly<Record<string, string>> = {},
  shortcuts: ReadonlyMap<string, (workdir: string) => Promise<void>> = new Map(),
): Promise<CarriedOutImage> {
  const stages = new Map<string, Stage>()
  // Docker prefers an ignore file that is named after the Dockerfile.
  const own = `${dockerfile}.dockerignore`
  const source = { folder: context, ignoreFile: existsSync(join(context, own)) ? own : '.dockerignore' }
  let stage: Stage | undefined
  for (const { name, text } of parseDockerfile(await readFile(join(context, dockerfile), 'utf8'))) {
    if (name === 'FROM') {
      const [, title = `stage-${stages.size}`] = /\sAS\s+(\S+)$/i.exec(text) ?? []
      stage = { root: join(folder, title), workdir: '/', variables: { ...variables }, entrypoint: [], command: [] }
      stages.set(title, stage)
      await mkdir(stage.root, { recursive: true })
    } else if (stage === undefined) throw new Error(`${dockerfile} begins with ${name}. It must begin with FROM.`)
    else if (name === 'RUN' && shortcuts.has(text)) await shortcuts.get(text)?.(join(stage.root, stage.workdir))
    else await follow(stage, { name, text }, source, stages)
  }
  if (stage === undefined) throw new Error(`${dockerfile} has no stage. Write a FROM line.`)
  return new CarriedOutImage(stage)
}

async function follow(
  stage: Stage,
  { name, text }: Instruction,
  context: Context,
  stages: ReadonlyMap<string, Stage>,
): Promise<void> {
  if (name === 'WORKDIR') {
    stage.workdir = posix.resolve(stage.workdir, text)
    await mkdir(join(stage.root, stage.workdir), { recursive: true })
  } else if (name === 'ENV') {
    for (const [, key = '', quoted, plain = ''] of text.matchAll(/(\w+)=(?:"((?:\\.|[^"\\])*)"|(\S*))/g))
      stage.variables[key] = inside(stage.root, quoted?.replaceAll(/\\(["$\\])/g, '$1') ?? plain)
  } else if (name === 'COPY') await copy(stage, text, context, stages)
  else if (name === 'RUN') await run(stage, text)
  else if (name === 'ENTRYPOINT') stage.entrypoint = JSON.parse(text)
  else if (name === 'CMD') stage.command = JSON.parse(text)
  else if (!['EXPOSE', 'VOLUME', 'USER'].includes(name)) throw new Error(`${name} cannot be carried out here yet.`)
}

async function copy(
  stage: Stage,
  text: string,
  { folder: context, ignoreFile }: Context,
  stages: ReadonlyMap<string, Stage>,
): Promise<void> {
  const words = text.split(/\s+/)
  const from = words.find((word) => word.startsWith('--from='))?.slice('--from='.length)
  const paths = words.filter((word) => !word.startsWith('--'))
  const target = paths.pop() ?? '.'
  const source = from === undefined ? context : stages.get(from)?.root
  if (source === undefined) throw new Error(`COPY names the stage "${from}", which does not exist.`)
  const folder = join(stage.root, posix.resolve(stage.workdir, target))
  for (const path of paths) {
    const isFolder = (await stat(join(source, path))).isDirectory()
    const into = isFolder || (paths.length === 1 && !/[./]$/.test(target)) ? folder : join(folder, posix.basename(path))
    if (from !== undefined) await cp(join(source, path), into, { recursive: true, verbatimSymlinks: true })
    else if (isFolder) await copyAsDocker(context, path, into, ignoreFile)
    else if ((await readIgnored(context, ignoreFile)).file(path))
      throw new Error(`COPY names ${path}, which .dockerignore leaves out.`)
    else await cp(join(context, path), into)
  }
}

interface Ignored {
  /** True for a file that Docker leaves out. */
  readonly file: (path: string) => boolean
  /** True for a folder without any file that Docker takes. */
  readonly folder: (path: string) => boolean
}

async function readIgnored(context: string, ignoreFile: string): Promise<Ignored> {
  const text = await readFile(join(context, ignoreFile), 'utf8')
  const rules = dockerignore.default({ ignorecase: false }).add(text)
  const exceptions = text.split('\n').filter((line) => line.startsWith('!'))
  return {
    file: (path) => rules.ignores(path),
    folder: (path) => rules.ignores(path) && !exceptions.some((line) => line.startsWith(`!${path}/`)),
  }
}

/** Copies the files of a folder of the build context that `docker build` would get, by its `.dockerignore`. */
export async function copyAsDocker(
  context: string,
  folder: string,
  into: string,
  ignoreFile = '.dockerignore',
): Promise<void> {
  await copyFolder(context, posix.normalize(folder), into, await readIgnored(context, ignoreFile))
}

async function copyFolder(context: string, folder: string, into: string, ignored: Ignored): Promise<void> {
  await mkdir(into, { recursive: true })
  for (const entry of await readdir(join(context, folder), { withFileTypes: true })) {
    const path = posix.join(folder, entry.name)
    const target = join(into, entry.name)
    if (entry.isDirectory()) {
      if (!ignored.folder(path)) await copyFolder(context, path, target, ignored)
    } else if (!ignored.file(path)) await cp(join(context, path), target, { verbatimSymlinks: true })
  }
}

function environment({ variables }: Stage): Record<string, string | undefined> {
  const { PATH, HOME, TMPDIR, NODE_EXTRA_CA_CERTS, BROTLI_QUALITY } = process.env
  return { PATH, HOME, TMPDIR, NODE_EXTRA_CA_CERTS, BROTLI_QUALITY, ...variables }
}

/** Puts the absolute paths in a text into the folder that stands for the root. */
function inside(root: string, text: string): string {
  return text.replaceAll(/(?<=^|[\s=:"'])\/(?=[a-z])/g, `${root}/`)
}

async function run(stage: Stage, command: string): Promise<void> {
  const user = `${process.getuid?.()}`
  const group = `${process.getgid?.()}`
  const text = inside(stage.root, command).replaceAll('-o node -g node', `-o ${user} -g ${group}`)
  const options = { cwd: join(stage.root, stage.workdir), env: environment(stage), maxBuffer: 64_000_000 }
  await promisify(execFile)('/bin/sh', ['-c', text], options)
}
