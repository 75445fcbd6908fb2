#!/usr/bin/env node
// `npm publish` looks for the program before it builds lib/, and warns if it finds none. So this file is checked in.
import '../lib/tickmesh/dist/cli/main.js'
