import { badge, type Conversation } from "@folkmoot/client";
import { useClient, useConversations, useConversationsLoaded } from "@folkmoot/react";
import { useState } from "react";
import { Button, FlatList, Pressable, Text, TextInput, View } from "react-native";
import { styles } from "./styles";

export function Conversations({ nick, open }: { nick: string; open: (conversation: Pick<Conversation, "group" | "name">) => void }) {
  const client = useClient();
  const conversations = useConversations();
  const loaded = useConversationsLoaded();
  const [name, setName] = useState("");
  const [problem, setProblem] = useState("");
  const create = () => client.createGroup({ name, nick, open: true }).then(
    (group) => open({ group: group.id, name }),
    (error: Error) => setProblem(error.message),
  );
  return (
    <>
      <FlatList
        data={conversations}
        keyExtractor={({ group }) => group}
        ListEmptyComponent={<Text style={styles.note}>{loaded ? "No conversations yet" : "Loading…"}</Text>}
        renderItem={({ item }) => (
          <Pressable accessibilityRole="button" onPress={() => open(item)} style={styles.row}>
            <Text style={styles.title}>{item.name || "Direct chat"}{item.unread > 0 && ` (${badge(item.unread)})`}</Text>
            {item.last !== undefined && <Text numberOfLines={1} style={styles.note}>{item.last.nick}: {item.last.text}</Text>}
          </Pressable>
        )}
      />
      {problem !== "" && <Text style={styles.note}>{problem}</Text>}
      <View style={styles.bar}>
        <TextInput placeholder="New group" value={name} onChangeText={setName} style={[styles.input, styles.wide]} />
        <Button title="Create" disabled={name === ""} onPress={create} />
      </View>
    </>
  );
}
