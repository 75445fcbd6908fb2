/** All pages of the site, with one part for each folder. The sidebar and `llms.txt` are made from this list. */

export interface Page {
  /** The Markdown file, from the folder `docs`. */
  readonly file: string
  readonly title: string
  /** What a reader finds there, for `llms.txt`. */
  readonly about: string
}

export interface Part {
  readonly title: string
  /** The folded parts are for look-up. */
  readonly folded?: boolean
  readonly pages: readonly Page[]
}

const page = (file: string, title: string, about: string): Page => ({ file, title, about })

export const parts: readonly Part[] = [
  {
    title: 'Guide',
    pages: [
      page('guide/index.md', 'Your first game', 'a step-by-step tutorial for a small multiplayer game'),
      page(
        'guide/concepts.md',
        'Concepts in five minutes',
        'prediction, reconciliation, lag compensation; fields, attributes, events and messages',
      ),
      page('guide/starters.md', 'The starters', 'what each starter game shows, from canvas to React and three.js'),
      page(
        'guide/prediction.md',
        'Choosing what to predict',
        'which `predict` suits which game: own, near, all or a function',
      ),
      page('guide/maps.md', 'Maps from Tiled', 'tiles, objects and walls as a level; drawing them, also with Phaser'),
      page('guide/testing.md', 'Testing', 'matches in virtual time, what tests can see, how long they take'),
      page('guide/measuring.md', 'Measuring your game', 'bad networks, costs, which setting helps; players per core'),
      page('guide/live-editing.md', 'Editing while you play', 'what a save does to the match; opening a crash file'),
      page('guide/secrets-and-files.md', 'Secrets and files', '`.env`, and files that server code reads or writes'),
      page('guide/deploying.md', 'Deploying', 'Docker, Fly.io, Railway, Render, systemd; https'),
      page('guide/portals.md', 'Portals and Discord', 'itch.io, Poki, CrazyGames, activities; iframes, storage'),
      page('guide/existing-project.md', 'An existing project', 'your own Vite config; npm and pnpm workspaces'),
      page('guide/own-server.md', 'Using your own server', 'an existing Express app; several games on one machine'),
      page('guide/questions.md', 'FAQ', 'what authors often ask, with a link to each answer'),
      page('guide/troubleshooting.md', 'Troubleshooting', 'symptoms, with their causes and remedies'),
      page(
        'guide/comparison.md',
        'Is Tickmesh right for you?',
        'compared with Colyseus, Photon Fusion, Nakama, Durable Objects and SpacetimeDB; supported browsers',
      ),
      page(
        'guide/from-colyseus.md',
        'Coming from Colyseus',
        'the equivalents of state, onMessage, maxClients and the clock',
      ),
      page(
        'guide/from-unity-and-source.md',
        'Coming from Unity or Source',
        'the equivalents of NetworkVariable, RPCs, ghosts, usercmd and cl_interp',
      ),
      page('guide/assistants.md', 'For coding assistants', 'the rules, commands and usual mistakes on one page'),
    ],
  },
  {
    title: 'Recipes',
    pages: [
      page('recipes/index.md', 'All recipes', 'which recipe shows what'),
      page('recipes/teams.md', 'Teams and scores', 'even teams, goals, a match clock, a winner'),
      page(
        'recipes/rounds.md',
        'Rounds',
        'waiting, countdown, rounds with a time limit, breaks, a winner; late joiners',
      ),
      page('recipes/pausing.md', 'Pausing a match', 'freezing all entities and the match clock, and resuming'),
      page(
        'recipes/turns.md',
        'Turn-based games',
        'cards and hidden information: a view for each player, turns with a time limit, where to keep a secret',
      ),
      page(
        'recipes/hidden-roles.md',
        'Hidden roles',
        'a game like Among Us: limited vision, a secret role, vents, ghosts and votes, with Phaser beside React',
      ),
      page('recipes/bots.md', 'Bots', 'players that the server controls'),
      page('recipes/paths.md', 'Pathfinding', 'pathfinding for enemies and bots, on a Tiled map and on a mesh'),
      page('recipes/clicking.md', 'Click to move', 'a press that carries the position of a click'),
      page('recipes/animations.md', 'Walk animations', 'which frame of a sprite sheet to draw; poses and clips'),
      page(
        'recipes/aiming.md',
        'Aiming, walls and a large world',
        'mouse and stick aiming, a follow camera, world coordinates, wall collisions',
      ),
      page('recipes/projectiles.md', 'Projectiles and hits', 'projectiles, hitscan weapons, lag compensation, damage'),
      page('recipes/fighter.md', 'A fighting game', 'rollback, frame data, hit-stop, hitstun and knockback'),
      page(
        'recipes/blocks.md',
        'Blocks and parries',
        'melee that favours the defender; dodges and invincibility frames',
      ),
      page(
        'recipes/platformer.md',
        'From Phaser Arcade to multiplayer',
        'porting a single-player Phaser platformer; what replaces Arcade physics; one-way platforms',
      ),
      page(
        'recipes/enemies.md',
        'From Phaser timers and tweens to fields',
        'porting an enemy: a state machine, delayedCall, a tween, animation callbacks',
      ),
      page(
        'recipes/jumping.md',
        'Jumping, and 3D',
        'heights, gravity, ground and walls; which axis is up; a complete three.js client',
      ),
      page('recipes/physics.md', 'Balls and crates', 'bodies that fall, roll and collide; pushes, kicks and contacts'),
      page('recipes/grids.md', 'Grids and painted ground', 'tiles, boards and bricks: replicated and predicted cells'),
      page('recipes/levels.md', 'A map for each room', 'generated and loaded maps, map rotation'),
      page('recipes/carrying.md', 'Carrying and riding', 'grabbing and throwing; drivers and passengers'),
      page('recipes/snakes.md', 'Snakes and pellets', 'an .io game with predicted eating and trails'),
      page('recipes/invitations.md', 'Rooms by invitation link', 'invite links, private rooms, who may join'),
      page('recipes/lobby.md', 'A lobby', 'quick match, join codes, a room browser'),
      page('recipes/names.md', 'Names and chat', 'display names, their validation, and room chat'),
      page('recipes/logins.md', 'Logins', 'CrazyGames, Poki, Discord, Firebase, Supabase, Clerk and Google'),
      page(
        'recipes/spectators.md',
        'Spectators and kill cams',
        'watching a match with a delay, or from a player’s point of view',
      ),
      page(
        'recipes/awaiting.md',
        'A shop, and awaiting services',
        'a purchase that survives a restart; what can have changed after an `await`; calls that overlap',
      ),
      page('recipes/checkout.md', 'Selling through a hosted checkout', 'real payments, by a signed webhook'),
      page('recipes/saving.md', 'Saving progress', 'persistent currency and inventories for returning players'),
      page('recipes/replays.md', 'Replays', 'recording matches, playing them back, and finding desyncs'),
      page('recipes/upgrading.md', 'Upgrading matches', 'running matches migrate to a new version of the game'),
    ],
  },
  {
    title: 'Manual',
    pages: [
      page('manual/index.md', 'Overview', 'the pages of the manual'),
      page('manual/imports.md', 'What to import', 'all functions and the usual types, by entry'),
      page('manual/guarantees.md', 'Guarantees', 'all that a game can rely on, each with its limit'),
      page('manual/definition.md', 'The game definition', 'options of `defineGame`, field types, inputs, motion'),
      page('manual/entities.md', 'Entities and tables', 'ids, owners, lookups and neighbour queries'),
      page('manual/steps.md', 'Steps', '`ctx`, what a step may write, stuns, execution order'),
      page('manual/timer-fields.md', 'Timer fields', 'cooldowns, stuns and fuses'),
      page('manual/hitboxes.md', 'Hitboxes and rays', 'shapes, and lag-compensated queries'),
      page('manual/determinism.md', 'Determinism', 'what steps must avoid; random numbers; maths libraries'),
      page('manual/types.md', 'Types for your own functions', 'rooms, entities and steps in TypeScript'),
      page(
        'manual/lists-and-grids.md',
        'Lists, strings and grids',
        'inventories, paths, names and destructible terrain',
      ),
      page('manual/rules.md', 'Rules: server logic', 'all hooks, and what `room` and `player` offer'),
      page('manual/hook-timing.md', 'When hooks run', 'their order in a tick, tick batching, and errors'),
      page('manual/characters.md', 'Characters', 'persistent player data, inventories, atomic trades, migrations'),
      page('manual/commands.md', 'CLI commands', '`tickmesh dev`, `build`, `start`, `check` and the others; debugging'),
      page('manual/bundlers.md', 'Builds and bundlers', 'what a build leaves out; Next.js, esbuild and Rollup'),
      page('manual/own-bundler.md', 'webpack and other bundlers', 'building only the server; a proxy for development'),
      page('manual/no-bundler.md', 'A client without a bundler', 'a plain script tag and an import map'),
      page(
        'manual/client.md',
        "The client's room",
        'listeners, actions and state; rendering frames and playing events',
      ),
      page('manual/controls.md', 'Controls', 'keyboard, mouse, touch screen and gamepad'),
      page('manual/sprites.md', 'Sprites and Phaser', 'one sprite or mesh per entity; a room in a Phaser scene'),
      page('manual/react.md', 'React', 'hooks for rooms, players and the lobby'),
      page('manual/state.md', 'Private state', 'nested state on the server, and a view of it for each player'),
      page('manual/messages.md', 'Messages and requests', 'reliable messages, and RPCs to the server'),
      page('manual/effects.md', 'Effects', 'reliable, retried calls to your own backend'),
      page('manual/answers.md', 'Answers', 'the result of an effect, exactly once: purchases that survive a restart'),
      page('manual/routes.md', 'HTTP routes and webhooks', 'an API or a payment webhook beside the page'),
      page('manual/attachments.md', 'Attaching entities', 'parents and children: order, prediction, special cases'),
      page('manual/meshes.md', '3D character controller', 'levels from Blender, stairs, slopes, platforms, and rays'),
      page(
        'manual/tiled.md',
        'Tiled and 2D platformers',
        'what `readTiled` reads and returns; walls; what is not supported',
      ),
      page('manual/lasting-rooms.md', 'Persistent rooms', 'worlds that are saved in the database'),
      page('manual/levels.md', 'Levels', 'constant data for each room: who reads it, its costs, the next map'),
      page('manual/physics.md', 'Physics', 'all shapes, joints, groups, rays and limits of bodies'),
      page('manual/interest.md', 'Interest management', 'what each client receives; the bandwidth budget'),
      page('manual/secrets.md', 'Who sees what', 'viewers, roles, events and ids; testing a secret'),
      page('manual/joining.md', 'Joining', 'addresses, options of `join`, WebSocket or WebRTC, identity, tickets'),
      page('manual/page.md', 'Serving the page', 'headers, iframes, caching, `base`, links and `build.outDir`'),
      page('manual/resting.md', 'Idle rooms', 'when rooms stop ticking, and what keeps them awake'),
      page('manual/reconnecting.md', 'Reconnecting', 'the grace period, reloads, `keepPlaying` and the status line'),
      page('manual/travel.md', 'Travel', 'sending players to other rooms, and several games on one server'),
      page('manual/accounts.md', 'Accounts', 'guests, logins of any provider'),
      page('manual/moderation.md', 'Moderation', 'bans, a filter for lobby chat'),
      page('manual/lobby.md', 'Lobby and matchmaking', 'the list of rooms, quick match, parties, chat'),
      page(
        'manual/waiting-room.md',
        'Waiting rooms',
        'a host, ready buttons, chat lines and room codes for party and card games',
      ),
      page('manual/ranking.md', 'Ranking', 'leaderboards, ranked queues, ratings'),
      page('manual/bad-networks.md', 'Bad networks', 'latency, jitter and packet loss; the net graph; tuning'),
      page('manual/limits.md', 'Limits', 'limits per connection and address'),
      page('manual/cheating.md', 'Cheating', 'what the server corrects, `onSuspicion`, and what is left to you'),
      page('manual/glossary.md', 'Glossary', 'what each word means'),
    ],
  },
  {
    title: 'Operations',
    folded: true,
    pages: [
      page('operations/index.md', 'Overview', 'which page an operator needs'),
      page('operations/settings.md', 'Settings', 'how flags and variables set the options of a server'),
      page('operations/database.md', 'The database', 'SQLite or PostgreSQL, backups, and the data of one player'),
      page('operations/durability.md', 'Durability', 'what is logged and saved, and what survives each failure'),
      page(
        'operations/save-failures.md',
        'Saves in failures',
        'rooms that cannot resume or save, and taken characters',
      ),
      page('operations/console.md', 'Admin console', 'live rooms and their replays; players, saves and bans'),
      page('operations/monitoring.md', 'Monitoring', 'health, metrics, logs'),
      page('operations/sleeping.md', 'Sleeping while nobody plays', 'stopping an empty server, and waking it'),
      page('operations/keeping-matches.md', 'Restarts and crashes', 'stopping a server, and resuming its matches'),
      page('operations/regions.md', 'Regions', 'servers near your players, with one account for all'),
      page('operations/releases.md', 'Deploys and rollbacks', 'versions, reloads, rollbacks and rolling updates'),
      page(
        'operations/pending-effects.md',
        'Pending effects',
        'watching, retrying and dropping what waits for your backend',
      ),
      page('operations/proxies.md', 'Behind a proxy', 'nginx, HAProxy, Caddy, load balancers; securing a server'),
      page('operations/transports.md', 'Transports', 'WebRTC, TURN and uWebSockets.js on a server'),
      page('operations/sizing.md', 'Sizing', 'CPU, memory, overload, and a load test of your game'),
      page('operations/doctor.md', 'The doctor', 'diagnosing proxies, ports and certificates'),
      page('operations/all-cores.md', 'All cores', 'shards behind one port, with failover and rolling updates'),
      page('operations/cluster.md', 'A cluster', 'running several servers as one'),
      page('operations/cluster-settings.md', 'Cluster settings', 'bootstrapping, keys, zones, ports and routing'),
      page('operations/failover.md', 'Failover', 'what happens to matches when a machine dies'),
      page('operations/authority.md', 'A tie-breaker', 'an external store that lets two shards fail over'),
      page('operations/kubernetes.md', 'Kubernetes', 'a cluster that survives a dead node, with autoscaling'),
      page('operations/agones.md', 'Agones', 'servers in a fleet that Agones scales'),
    ],
  },
  {
    title: 'Reference',
    pages: [
      page(
        'reference/options.md',
        'Options',
        'of `defineGame`, entity types, `join`, `lobby`, `serve` and `testMatch`',
      ),
      page('reference/flags.md', 'Commands and flags', 'all commands, and the settings and limits of a server'),
      page('reference/metrics.md', 'Metrics', 'what a server has at `/metrics`'),
      page('reference/errors.md', 'Errors', 'error codes, findings of `tickmesh check`, and events of a cluster'),
    ],
  },
  {
    title: 'Benchmarks',
    folded: true,
    pages: [
      page('benchmarks/index.md', 'Overview', 'how figures are measured, and where each stands'),
      page('benchmarks/servers.md', 'Servers', 'bytes, CPU, memory, client size, other frameworks'),
      page('benchmarks/starters.md', 'Starters', 'players per core and memory of each starter, as deployed'),
      page('benchmarks/workloads.md', 'Waiting players', 'a dice game and a card game beside Colyseus'),
      page('benchmarks/networks.md', 'Networks', 'latency and hits on bad networks, beside Colyseus'),
      page('benchmarks/cluster.md', 'The cluster', 'pauses in failovers and deploys, 100 shards'),
    ],
  },
  {
    title: 'Internals',
    folded: true,
    pages: [
      page('internals/index.md', 'Overview', 'where a contributor begins'),
      page('internals/netcode.md', 'The netcode', 'prediction, lag compensation and snapshots in depth'),
      page('internals/cluster.md', 'The cluster', 'leases, failover, live migration'),
      page('internals/clock.md', 'The clock', 'how clients and servers agree on the time'),
      page('internals/journal.md', 'The journal', 'recording and replaying a match'),
      page('internals/simulation.md', 'The simulation', 'how the cluster is tested'),
      page('internals/compatibility.md', 'Compatibility', 'what is released, and what must keep working'),
      page('internals/arena.md', 'The arena', 'the example game, and the tools of the repository'),
    ],
  },
  {
    title: 'Decisions',
    folded: true,
    pages: [page('decisions/README.md', 'Decisions', 'what was chosen, what was not, and why')],
  },
]

export const pages: readonly Page[] = parts.flatMap((part) => part.pages)
