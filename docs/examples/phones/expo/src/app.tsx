import type { Conversation } from "@folkmoot/client";
import { FolkmootProvider, useConnection } from "@folkmoot/react";
import { useState } from "react";
import { Button, KeyboardAvoidingView, Text, TextInput } from "react-native";
import { resume, signIn, type Chat } from "./chat";
import { Conversations } from "./conversations";
import { styles } from "./styles";
import { Timeline } from "./timeline";

// Outside of React, which may run a component twice: a file must have only one store.
const resumed = resume();

export function App() {
  const [chat, setChat] = useState(resumed);
  const signOut = () => {
    chat?.signOut();
    setChat(undefined);
  };
  return (
    <KeyboardAvoidingView behavior="padding" style={styles.screen}>
      {chat === undefined ? <SignIn done={setChat} /> : (
        <FolkmootProvider client={chat.client}>
          <Screens name={chat.name} signOut={signOut} />
        </FolkmootProvider>
      )}
    </KeyboardAvoidingView>
  );
}

function SignIn({ done }: { done: (chat: Chat) => void }) {
  const [name, setName] = useState("");
  return (
    <>
      <TextInput placeholder="Your name" autoCapitalize="none" maxLength={24} value={name} onChangeText={setName} style={styles.input} />
      <Button title="Sign in" disabled={name.trim() === ""} onPress={() => done(signIn(name.trim()))} />
    </>
  );
}

function Screens({ name, signOut }: { name: string; signOut: () => void }) {
  const [open, setOpen] = useState<Pick<Conversation, "group" | "name">>();
  const { state, error } = useConnection();
  return (
    <>
      {state !== "online" && <Text style={styles.note}>{error === undefined ? "Connecting…" : `Offline: ${error.message}`}</Text>}
      {open === undefined ? <Conversations nick={name} open={setOpen} /> : <Timeline id={open.group} name={open.name} />}
      {open === undefined ? <Button title="Sign out" onPress={signOut} /> : <Button title="Back" onPress={() => setOpen(undefined)} />}
    </>
  );
}
