#!/usr/bin/env node
// Performs Faultline's operations on the node at HOST:PORT. Print logs with console.error only.
import { connect } from "node:net";
import { createInterface } from "node:readline";
import { json } from "node:stream/consumers";

const [host, port] = process.argv[2].split(":");

// Replace this function with calls of your client library.
function call(...words) {
  const socket = connect(Number(port), host);
  socket.write(words.join(" ") + "\n");
  return json(socket);
}

async function handle({ type, key, value, from, to }) {
  if (type === "init") return { type: "init_ok" };
  if (type === "read") return { type: "read_ok", value: await call("get", key) }; // null if the key does not exist.
  if (type === "write") return call("set", key, value).then(() => ({ type: "write_ok" }));
  if (type === "cas") return (await call("cas", key, to, from)) ? { type: "cas_ok" } : { type: "error", code: 22 };
  return { type: "error", code: 10 }; // Not supported.
}

for await (const line of createInterface({ input: process.stdin })) {
  const { src, dest, body } = JSON.parse(line);
  const reply = await handle(body).catch((error) => ({
    type: "error",
    // 11: nothing was sent. 13: the operation may have taken effect. Use only 13 if your library retries.
    code: error.code === "ECONNREFUSED" ? 11 : 13,
    text: String(error),
  }));
  console.log(JSON.stringify({ src: dest, dest: src, body: { ...reply, in_reply_to: body.msg_id } }));
}
