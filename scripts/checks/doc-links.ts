/** Finds broken links in the docs: the file does not exist, or it has no such heading. */
import { existsSync } from 'node:fs'
import { join, posix } from 'node:path'
import type { SourceFile } from './source-file.ts'

/** The anchor that GitHub makes of a heading. */
function anchorOf(heading: string): string {
  return heading
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N}\s_-]/gu, '')
    .trim()
    .replaceAll(' ', '-')
}

export function brokenLinks(
  root: string,
  files: readonly SourceFile[],
  exists = (path: string) => existsSync(join(root, path)),
): string[] {
  const pages = files.filter(({ path }) => path.endsWith('.md'))
  const anchors = new Map(
    pages.map(({ path, lines }) => [
      path,
      new Set(lines.filter((line) => /^#+ /.test(line)).map((line) => anchorOf(line.replace(/^#+ /, '')))),
    ]),
  )
  return pages.flatMap(({ path, lines }) =>
    lines.flatMap((line, index) =>
      [...line.replaceAll(/`[^`]*`/g, '').matchAll(/\]\(([^()\s]+)\)/g)].flatMap(([, link = '']) => {
        if (/^[a-z]+:/.test(link)) return []
        const [file = '', anchor] = link.split('#')
        const target = file === '' ? path : posix.join(posix.dirname(path), file)
        if (!exists(target)) return [`${path}:${index + 1} links to ${target}, which does not exist`]
        if (anchor === undefined || anchors.get(target)?.has(anchor) !== false) return []
        return [`${path}:${index + 1} links to the heading #${anchor}, which ${target} does not have`]
      }),
    ),
  )
}
