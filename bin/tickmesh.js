#!/usr/bin/env node
// `npm publish` looks for the program before it builds lib/, and warns if it finds none. So this file is checked in.
// An old Node must be able to parse it, so it has no `??` and no `await`. Bun and Deno only imitate a version of Node.
const { node, bun, deno } = process.versions
if (bun || deno || Number.parseInt(node, 10) >= 26) void import('../lib/tickmesh/dist/cli/main.js')
else {
  process.stderr.write(
    `Tickmesh needs Node 26 or newer, but this is Node ${node}. Install it from https://nodejs.org.\n`,
  )
  process.exitCode = 1
}
