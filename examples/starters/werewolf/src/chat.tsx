/** The village's chat, and for wolves their own. */
import { useState } from 'react'
import { useRoomState, useTextInput } from 'tickmesh/react'
import { MAX_CHAT_LENGTH } from './game.ts'
import { ownMember, type Room } from './view.ts'

type ChatName = 'village' | 'wolves'

export function Chat({ room, showsSecrets }: { readonly room: Room; readonly showsSecrets: boolean }) {
  const [tab, setTab] = useState<ChatName>('village')
  const [lastRead, setLastRead] = useState({ village: 0, wolves: 0 })
  const { chats, hasPack, maySpeak } = useRoomState(room, (state) => ({
    chats: state.chats,
    hasPack: state.phase !== 'waiting' && ownMember(state, room)?.role === 'wolf',
    maySpeak: state.phase === 'waiting' || ownMember(state, room)?.isAlive === true,
  }))
  const hasTabs = hasPack && showsSecrets
  const chat = hasTabs ? tab : 'village'
  const newest = (name: ChatName) => chats[name].at(-1)?.id ?? 0
  if (lastRead[chat] !== newest(chat)) setLastRead({ ...lastRead, [chat]: newest(chat) })
  const hasNews = (name: ChatName) => newest(name) !== 0 && newest(name) !== lastRead[name]
  return (
    <section className={`chat ${chat}`}>
      {hasTabs && (
        <div className="tabs">
          {(['village', 'wolves'] as const).map((name) => (
            <button
              key={name}
              type="button"
              className={hasNews(name) ? 'unread' : ''}
              aria-pressed={name === chat}
              onMouseDown={keepKeyboard}
              onClick={() => setTab(name)}
            >
              {name === 'village' ? 'Village' : 'Wolves'}
            </button>
          ))}
        </div>
      )}
      <div className="lines" role="log">
        <div>
          {chats[chat].map(({ id, from, text }) => (
            <p key={id}>
              <b>{from}</b> {text}
            </p>
          ))}
          {chats[chat].length === 0 && <i>{chat === 'wolves' ? 'Only wolves can read this.' : 'All is quiet.'}</i>}
        </div>
      </div>
      {maySpeak && <Draft room={room} chat={chat} />}
    </section>
  )
}

/** Each chat has its own draft, so that words for the wolves never go to the village. */
function Draft({ room, chat }: { readonly room: Room; readonly chat: ChatName }) {
  const village = useTextInput((text) => room.send('say', { chat: 'village', text }))
  const wolves = useTextInput((text) => room.send('say', { chat: 'wolves', text }))
  const draft = { village, wolves }[chat]
  return (
    <div className="row">
      <input
        {...draft.props}
        aria-label="Chat"
        placeholder={chat === 'wolves' ? 'Whisper to the wolves' : 'Say something'}
        maxLength={MAX_CHAT_LENGTH}
        autoComplete="off"
        enterKeyHint="send"
      />
      <button type="button" className="quiet" onMouseDown={keepKeyboard} onClick={draft.submit}>
        Send
      </button>
    </div>
  )
}

/** A button that takes the focus closes the on-screen keyboard. */
function keepKeyboard(event: { preventDefault(): void }): void {
  event.preventDefault()
}
