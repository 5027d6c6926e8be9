/**
 * The port of a copy of Postgres: lets everybody in and gives the same answer to each statement. PostgreSQL documentation, "Message Formats".
 */
import { createServer, type Server, type Socket } from "node:net";
import type { CopyAnswer } from "./world/receiver.ts";

export const postgresPort = (answer: () => CopyAnswer): Server =>
  createServer((socket) => {
    socket.on("error", () => {});
    socket.once("data", () => {
      const told = answer();
      if (told.is === "refused") {
        const error = Buffer.from(`SFATAL\0VFATAL\0C${told.code}\0M${told.message}\0\0`);
        socket.end(message("E", error));
        return;
      }
      socket.write(Buffer.concat([message("R", int32(0)), READY]));
      socket.on("data", (data) => {
        if (data[0] === QUERY) reply(socket, answer());
      });
    });
  });

const QUERY = "Q".charCodeAt(0);

function reply(socket: Socket, answer: CopyAnswer): void {
  if (answer.is === "refused") {
    socket.destroy();
    return;
  }
  const columns = [column("recovery", BOOL), column("receiver", TEXT)];
  const cells = [cell(answer.recovery ? "t" : "f"), cell(answer.receiver)];
  const rows = [message("T", counted(columns)), message("D", counted(cells)), message("C", Buffer.from("SELECT 1\0"))];
  socket.write(Buffer.concat([...rows, READY]));
}

const BOOL = 16;
const TEXT = 25;

/** A column of no table, as text. */
const column = (name: string, type: number) =>
  Buffer.concat([Buffer.from(`${name}\0`), int32(0), int16(0), int32(type), int16(-1), int32(-1), int16(0)]);
const cell = (text: string | null) =>
  text === null ? int32(-1) : Buffer.concat([int32(Buffer.byteLength(text)), Buffer.from(text)]);
const counted = (parts: readonly Buffer[]) => Buffer.concat([int16(parts.length), ...parts]);

/** A message's length counts itself. */
const message = (type: string, body: Buffer) => Buffer.concat([Buffer.from(type), int32(body.length + 4), body]);

function int32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(value);
  return bytes;
}

function int16(value: number): Buffer {
  const bytes = Buffer.alloc(2);
  bytes.writeInt16BE(value);
  return bytes;
}

const READY = message("Z", Buffer.from("I"));
