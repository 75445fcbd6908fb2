/** The text of `tickmesh help`. */

const WITH_DATABASE = ['account', 'effects', 'forget-shard', 'undo', 'backup', 'restore', 'migrate-database']
const DATABASE_FLAG = `      [--database FILE|URL]                 selects the database for ${WITH_DATABASE.join(', ')} and move-database`

const WITH_CONFIG = ['dev', 'check', 'synctest', 'diff', 'replay', 'deploy']
const CONFIG_FLAG = `      [--config FILE]                       selects the Vite config, for any command that reads the game's sources`

const HELP = `Tickmesh is a netcode framework for multiplayer browser games.

  tickmesh new [name] [--starter name]      creates a playable game from a starter; asks for what you leave out
  tickmesh dev [--port 5173] [--host ip]    runs the game in this folder, and reloads it on changes
      [--rtt 150] [--jitter 20] [--loss 2]  simulates latency and jitter (ms) and packet loss (percent)
      [--network lte|FILE]                  simulates wifi, wifi-poor, lte, lte-driving, 5g, starlink or a trace file
      [--device slow]                       simulates a slow device: each display frame takes 30 ms longer
      [--share]                             prints a public URL, via a cloudflared or ngrok tunnel; also for start
      [--record folder]                     records each match, for tickmesh replay
      [--no-keep-matches]                   starts a new match after each edit
      [--crash FILE] [--seat 2]             opens a server's crash file, paused before the failure
  tickmesh check [--json] [--seconds 15]    finds mistakes in the game's definition and server logic (rules)
      [--room-options '{"map":"desert"}']   sets room.options for the test rooms
  tickmesh synctest                         tests determinism: clients and the server must compute the same state
  tickmesh bench [--players N] [--url URL]  measures the game on bad networks, or under load; see "tickmesh bench --help"
  tickmesh diff OLD [--recordings folder]   reports how a deploy affects players; OLD is a folder or a git revision
      [--saves] [--database FILE|URL]       also does a read-only dry run of the new build on the game's database
  tickmesh replay FILE [--check] [--json]   verifies a recording, or a folder's newest, and plays it in the client
      [--allow-truncated] [--seat 1] [--game folder] [--rank kills,-deaths] [--port 5180] [--host ip] [--no-open]
  tickmesh build [--base ./]                builds the client and the server into dist, or only the server if
                                            package.json has tickmesh.clientDir
${CONFIG_FLAG}
  tickmesh start [flags]                    runs the production build; "tickmesh start --help" lists all flags
      [--shards auto]                       runs one shard per CPU core, behind one port
  tickmesh deploy TARGET [--domain host]    writes config files for compose, fly, railway or render, or a zip for portals
      [--name name] [--origins URL,...] [--postgres] [--force]
      [--sleep | --no-sleep]                lets the server sleep while nobody plays, which costs less
  tickmesh prune FOLDER                     copies only the packages that the built server needs, for an image
  tickmesh cluster [--shards 3] [--bots 12] runs a local cluster to test failover; see "tickmesh cluster --help"
  tickmesh doctor [--json] [flags]          diagnoses deployment problems; takes the same flags as start
  tickmesh account find TEXT                finds players by id, login, or name prefix
  tickmesh account show|export|delete ID    prints or deletes all of a player's saved data
  tickmesh account prune-guests DAYS        counts the guests who were not seen for DAYS; [--yes] deletes them
  tickmesh account history ID               shows a character and its save history
  tickmesh account change ID PROPERTY       edits a character: --add VALUE, --remove ITEM, or --from OLD --to NEW; an unusual value needs [--yes]
  tickmesh account go-back ID SAVE [--yes]  previews restoring an earlier save; --yes restores it
      [--character NAME] [--id TEXT]        selects one of several characters; --id is an idempotency key
  tickmesh account deliveries [ID]          lists the deliveries and edits that wait, from [--skip 100] on
  tickmesh account drop-delivery ID KEY     gives up the delivery or edit KEY of the account ID
  tickmesh account board NAME               lists the accounts in a leaderboard
  tickmesh account ban|unban ID|NAME        bans a player permanently, or for [--hours 24] [--reason text]; an unknown id needs [--force]
  tickmesh account remove-score NAME ID     hides a leaderboard entry until restore-score NAME ID
  tickmesh account new-season NAME [--gain] resets a leaderboard, and archives its entries as NAME@1, NAME@2 and so on
  tickmesh account bans|boards              lists the bans, or the leaderboards
  tickmesh account record [ID] [--skip 100] prints the audit log
  tickmesh effects list [--json]            lists the effects that wait in the outbox, oldest first
      [--game ID] [--account ID] [--skip 100]
      [--matches-dir DIR]                   selects the folder of the outbox file, also for retry and drop
  tickmesh effects retry [ID...] [--json]   makes these effects due now, or all that wait or have crashed
  tickmesh effects drop ID... [--json]      gives these effects up, and prints them
  tickmesh forget-shard [NAME]              lists the absent shards, or frees the saves that wait for one whose disk is lost
  tickmesh undo [NAME] [--yes]              lists the conversions of saves, or previews undoing one; --yes undoes it
      [--account ID] [--world ROOM] [--before 2030-01-31T18:00Z] [--reset]
  tickmesh backup FILE                      copies the game's database into an SQLite file, even while the server runs
  tickmesh restore FILE [--replace]         replaces the game's database with a backup
      [--drop-matches]                      restores even if unfinished matches are then lost
  tickmesh migrate-database [--user NAME]   updates PostgreSQL's tables as their owner, and gives the server's user its rights
  tickmesh move-database [FILE]             copies the game's SQLite file into an empty PostgreSQL database
${DATABASE_FLAG}
  tickmesh --version                        prints the version of Tickmesh
`

/** Returns the lines about one command, or the whole text for any other name. */
export function helpOf(name: string): string {
  const own = HELP.split(/\n(?= {2}tickmesh )/).filter((entry) => entry.startsWith(`  tickmesh ${name} `))
  if (own.length === 0) return HELP
  if (WITH_CONFIG.includes(name)) own.push(CONFIG_FLAG)
  return [...own, ...(WITH_DATABASE.includes(name) ? [DATABASE_FLAG] : [])].join('\n')
}
