/** The files of a project that have secrets. Git, Docker and the dev server all leave them out. */

/** As in `.gitignore`: a pattern without a slash applies in every folder. */
const PRIVATE_FILES = [
  '.env*',
  '*.key',
  '*.tickmesh',
  '*.crash',
  '*.journal',
  '*.journal.lost',
  'given-up-effects.jsonl',
  'data/*.db*',
  'data/journals',
]

export const PRIVATE_FOR_GIT = [...PRIVATE_FILES, '!.env.example']

/** `game` is '', or the game's path in a workspace, whose other games have saves too. A recording in `public` is meant for the page. */
export function privateForDocker(game: string): string[] {
  return [
    ...PRIVATE_FILES.map((pattern) => (pattern.includes('/') && game === '' ? pattern : `**/${pattern}`)),
    `!${game}public/**/*.tickmesh`,
  ]
}

/** Vite matches absolute paths, and not their folders. `root` has forward slashes. */
export function privateForVite(root: string): string[] {
  const folder = root.replace(/[()[\]{}*?!+@|]/g, '\\$&')
  return PRIVATE_FILES.flatMap((pattern) =>
    pattern.includes('/') ? [`${folder}/${pattern}`, `${folder}/${pattern}/**`] : pattern,
  )
}
