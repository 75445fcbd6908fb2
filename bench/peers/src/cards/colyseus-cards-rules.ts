/** The rules of the starter `werewolf` on Colyseus, after https://docs.colyseus.io/room and /state/view. */
import type { Client, Delayed } from '@colyseus/core'
import { StateView } from '@colyseus/schema'
import { CHOICE, Chat, Member, ROLE, Village } from './colyseus-cards-schema.ts'
import { addChatLine, WaitingRoom } from './colyseus-waiting-room.ts'

const SECONDS = { night: 60, day: 180, onlyBots: 5 }
const BOTS = ['Baker', 'Miller', 'Smith', 'Tailor'].map((name) => ({ name, sessionId: '' }))

export class WerewolfRoom extends WaitingRoom<InstanceType<typeof Village>> {
  override maxClients = 12
  override state = new Village()
  /** `this.clients` lacks the disconnected players, whose views must change, too. */
  private readonly views = new Map<string, StateView>()
  private deadline: Delayed | undefined

  override messages = {
    choose: ({ sessionId }: Client, move?: { target: number; turn: number }) => {
      const me = this.state.cast.find((member) => member.sessionId === sessionId)
      if (this.state.phase === 'waiting' || move?.turn !== this.state.turn || !me?.isAlive) return
      if (this.targetsOf(me).includes(move.target)) this.choose(me, move.target)
    },
    say: ({ sessionId }: Client, line?: { chat: unknown; text: unknown }) => {
      const { cast, phase, players, village, wolves } = this.state
      const me = cast.find((member) => member.sessionId === sessionId)
      if ((phase !== 'waiting' && !me?.isAlive) || (line?.chat === 'wolves' && me?.role !== 'wolf')) return
      addChatLine(line?.chat === 'wolves' ? wolves.lines : village, players.get(sessionId)?.name ?? '', line?.text)
    },
  }

  override onJoin(client: Client, options?: object): void {
    super.onJoin(client, options)
    client.view = new StateView()
    this.views.set(client.sessionId, client.view)
    // A player who joins late is not in the cast, and sees only what is public.
    for (const member of this.state.cast)
      if (!member.isAlive || this.state.phase === 'waiting') client.view.add(member, ROLE)
  }

  override onLeave(client: Client): void {
    this.views.delete(client.sessionId)
    const me = this.state.cast.find(({ sessionId }) => sessionId === client.sessionId)
    // A bot takes over.
    if (me) me.sessionId = ''
    if (this.state.phase !== 'waiting' && me?.isAlive) this.choose(me, pick(this.targetsOf(me)))
    super.onLeave(client)
  }

  protected start(): void {
    const { cast, players } = this.state
    const humans = [...players].map(([sessionId, { name }]) => ({ name, sessionId }))
    const parts = [...humans, ...BOTS].slice(0, Math.max(humans.length, 5))
    const wolves = Math.floor((parts.length + 1) / 4)
    const roles = parts.map((_, i) => (i < wolves ? 'wolf' : i === wolves ? 'seer' : 'villager'))
    cast.clear()
    for (const part of parts) {
      const [role = 'villager'] = roles.splice(Math.floor(Math.random() * roles.length), 1)
      cast.push(new Member({ ...part, role }))
    }
    this.state.assign({ victim: -1, winner: '', wolves: new Chat() })
    for (const me of cast) {
      const view = this.views.get(me.sessionId)
      const allies = me.role === 'wolf' ? cast.filter(({ role }) => role === 'wolf') : [me]
      for (const ally of allies) view?.add(ally, ROLE | CHOICE)
      if (me.role === 'wolf') view?.add(this.state.wolves)
    }
    this.startPhase('night')
  }

  private get ballot(): 'vote' | 'choice' {
    return this.state.phase === 'day' ? 'vote' : 'choice'
  }

  private startPhase(phase: 'night' | 'day'): void {
    const { cast, turn } = this.state
    const ms = 1000 * SECONDS[cast.some(({ isAlive, sessionId }) => isAlive && sessionId) ? phase : 'onlyBots']
    this.state.assign({ phase, turn: (turn + 1) % 65_536, endsAt: this.clock.elapsedTime + ms })
    this.deadline = this.clock.setTimeout(() => this.endPhase(), ms)
    for (const member of cast)
      member[this.ballot] = member.isAlive && !member.sessionId ? pick(this.targetsOf(member)) : -1
  }

  /** Villagers pick somebody at night, too. Otherwise the night's length would give the others away. */
  private choose(me: Member, target: number): void {
    me[this.ballot] = target
    if (this.state.cast.every((member) => !member.isAlive || member[this.ballot] >= 0)) this.endPhase()
  }

  private endPhase(): void {
    this.deadline?.clear()
    const { cast, phase } = this.state
    const seer = cast.find(({ role }) => role === 'seer')
    const seen = cast[seer?.choice ?? -1]
    if (seer && seen && phase === 'night') this.views.get(seer.sessionId)?.add(seen, ROLE)
    const voters = cast.filter(({ role }) => phase === 'day' || role === 'wolf')
    const votes = cast.map((_, index) => voters.filter((voter) => voter[this.ballot] === index).length)
    const leaders = [...votes.keys()].filter((index) => votes[index] === Math.max(1, ...votes))
    // Chance settles a tie among the wolves. A tie in the village spares everybody.
    this.state.victim = phase === 'night' || leaders.length === 1 ? pick(leaders) : -1
    const victim = cast[this.state.victim]
    if (victim) victim.isAlive = false
    const living = cast.filter(({ isAlive }) => isAlive)
    const wolves = living.filter(({ role }) => role === 'wolf').length
    if (wolves > 0 && 2 * wolves < living.length) this.startPhase(phase === 'night' ? 'day' : 'night')
    else this.state.assign({ phase: 'waiting', winner: wolves > 0 ? 'wolves' : 'village' })
    const revealed = cast.filter((member) => member === victim || (member.isAlive && this.state.phase === 'waiting'))
    for (const view of this.views.values()) for (const member of revealed) view.add(member, ROLE)
  }

  /** A member may pick any other living member. At night, a wolf may not pick a wolf. */
  private targetsOf(me: Member): number[] {
    const isPack = ({ role }: Member) => this.state.phase === 'night' && role === 'wolf' && me.role === 'wolf'
    return [...this.state.cast].flatMap((other, i) => (other.isAlive && other !== me && !isPack(other) ? [i] : []))
  }
}

function pick(indexes: readonly number[]): number {
  return indexes[Math.floor(Math.random() * indexes.length)] ?? -1
}
