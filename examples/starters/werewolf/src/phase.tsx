/** The screen of a night or day: the last result, the player's role, and the targets to pick from. */
import { type ReactNode, useState } from 'react'
import { useRoomState, useView } from 'tickmesh/react'
import { TICK_RATE } from './game.ts'
import { Portrait, Skyline } from './pictures.tsx'
import { type Member, ownMember, type Room } from './view.ts'

const ROLES = {
  wolf: { name: 'a wolf', task: 'Pick your prey.', verb: 'Hunt' },
  seer: { name: 'the seer', task: 'Pick somebody, and learn their role at dawn.', verb: 'Watch' },
  villager: { name: 'a villager', task: 'Pick a suspect, so that nobody can tell who hunts.', verb: 'Suspect' },
}

interface PhaseProps {
  readonly room: Room
  readonly showsSecrets: boolean
  readonly onShowSecrets: (shows: boolean) => void
  readonly children: ReactNode
}

export function Phase({ room, showsSecrets, onShowSecrets, children }: PhaseProps) {
  // A chat line changes none of these, so it does not render this component again.
  const { isNight, turn, cast, victim, me } = useRoomState(room, (state) => ({
    isNight: state.phase === 'night',
    turn: state.turn,
    cast: state.cast,
    victim: state.cast[state.victim],
    me: ownMember(state, room),
  }))
  const [picked, setPicked] = useState(me?.choice ?? -1)
  const role = me?.role ? ROLES[me.role] : undefined
  const target = cast[picked]
  const isSent = picked === me?.choice
  const verb = isNight ? (showsSecrets && role?.verb) || 'Pick' : 'Vote out'
  const isPack = (other: Member) => isNight && me?.role === 'wolf' && other.role === 'wolf'
  return (
    <>
      <div className="board">
        <header className="sky">
          <Skyline />
          <h1>
            {isNight ? 'Night' : 'Day'} <Clock room={room} />
          </h1>
          <p role="status">{newsOf(isNight, victim, cast)}</p>
        </header>
        <div className="role">
          {me && <Portrait name={me.name} role={showsSecrets ? me.role : null} />}
          <p>
            <b>{!role ? 'You are watching.' : showsSecrets ? `You are ${role.name}.` : 'Your role is hidden.'}</b>
            {!me && 'You will play in the next game.'}
            {me && !me.isAlive && 'You are out. Watch how it ends.'}
            {me?.isAlive && (isNight ? showsSecrets && role?.task : 'Vote. A tie spares everybody.')}
          </p>
          {me && (
            <button type="button" className="link" onClick={() => onShowSecrets(!showsSecrets)}>
              {showsSecrets ? 'Hide' : 'Show'}
            </button>
          )}
        </div>
        <div className="cast">
          {cast.map((member, index) => (
            <Card
              key={`${member.seat} ${member.name}`}
              member={showsSecrets || !member.isAlive ? member : { ...member, role: null }}
              isOwn={member.seat === room.seat}
              isPicked={index === picked}
              votes={
                isNight && !showsSecrets ? [] : cast.flatMap(({ name, choice }) => (choice === index ? [name] : []))
              }
              onPick={
                me?.isAlive && member.isAlive && member.seat !== room.seat && !isPack(member)
                  ? () => setPicked(index)
                  : undefined
              }
            />
          ))}
        </div>
        {children}
      </div>
      {me?.isAlive && (
        <div className="action">
          <button
            type="button"
            disabled={!target || isSent}
            onClick={() => room.send('choose', { target: picked, turn })}
          >
            {!target ? 'Tap a player' : isSent ? 'Waiting for the others …' : `${verb} ${target.name}`}
          </button>
        </div>
      )}
    </>
  )
}

function newsOf(isNight: boolean, victim: Member | undefined, cast: readonly Member[]): string {
  if (victim?.role)
    return `${isNight ? 'The village voted out' : 'The wolves took'} ${victim.name}, ${ROLES[victim.role].name}.`
  if (!isNight) return 'Everybody has survived the night.'
  return cast.every(({ isAlive }) => isAlive) ? 'The village falls asleep.' : 'The village could not agree.'
}

function Clock({ room }: { readonly room: Room }) {
  const left = useView(room, undefined, (_view, { tick }) =>
    Math.max(0, Math.ceil((room.state.endTick - tick) / TICK_RATE)),
  )
  if (left === undefined) return null
  return (
    <time
      className={left <= 10 ? 'hurry' : ''}
    >{`${Math.floor(left / 60)}:${String(left % 60).padStart(2, '0')}`}</time>
  )
}

interface CardProps {
  readonly member: Member
  readonly isOwn: boolean
  readonly isPicked: boolean
  /** The names of those who have picked this member, as far as the player may know. */
  readonly votes: readonly string[]
  readonly onPick: (() => void) | undefined
}

function Card({ member: { name, seat, role, isAlive }, isOwn, isPicked, votes, onPick }: CardProps) {
  const tags = [isOwn && 'you', role, seat === 0 && !role && 'bot'].filter(Boolean)
  return (
    <button
      type="button"
      className={isAlive ? 'card' : 'card dead'}
      aria-pressed={isPicked}
      disabled={!onPick}
      onClick={onPick}
    >
      {votes.length > 0 && <b>{votes.length}</b>}
      <Portrait name={name} role={role} />
      <span>{name}</span>
      <small className={role ?? ''}>{tags.join(' · ')}</small>
      <small className="voters">{votes.join(', ')}</small>
    </button>
  )
}
