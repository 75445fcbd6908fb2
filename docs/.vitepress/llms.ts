/** Writes `llms.txt` (see https://llmstxt.org), from which coding assistants learn what to read. */
import { type Part, parts } from './contents.ts'

const INTRODUCTION = `# Tickmesh

> A framework for multiplayer browser games, in TypeScript. The server simulates the game and decides everything. Browsers predict it, so players feel no delay.

Tickmesh is not on npm yet, so begin in a clone of its repository. Start a game with \`npm run new -- ../my-game --starter dots\` (canvas), \`land\` (canvas, a large grid, lists), \`quest\` (canvas, a map from Tiled, requests, interest), \`football\` (Phaser, teams), \`party\` (React, a lobby, rounds), \`werewolf\` (React, turns, secret roles), \`racers\` (three.js, 3D), \`crates\` (three.js, physics in 3D) or \`strike\` (three.js, a first-person shooter). A game is \`src/game.ts\` (the definition and its rules) and \`src/page.ts\` (what the player sees and presses). Run \`npx tickmesh check\` after each change of the game: it names mistakes, and what to do.`

/** `reference` has the pages of the reference by the import that they describe, such as `tickmesh/client`. */
export function llmsTxt(reference: ReadonlyMap<string, string>): string {
  const entries: Part = {
    title: 'Reference',
    pages: [...reference].map(([path, file]) => ({
      file,
      title: path,
      about: `every name of ${path} that games need`,
    })),
  }
  const [guide, recipes, manual, ...others] = parts
  const first = [guide, recipes, manual, entries].filter((part) => part !== undefined)
  // The convention: what stands under "Optional" can be left out where space is short.
  const optional: Part = { title: 'Optional', pages: others.flatMap(({ pages }) => pages) }
  return `${[INTRODUCTION, ...[...first, optional].map(listOf)].join('\n\n')}\n`
}

function listOf({ title, pages }: Part): string {
  return [`## ${title}`, '', ...pages.map((page) => `- [${page.title}](${page.file}): ${page.about}`)].join('\n')
}
