/** One request to a Unix socket whose server closes the connection after its answer. */
import { connect, type Socket } from "node:net";
import { LIMITS } from "../limits.ts";

/** An error of the system keeps its `code`. `through`: another path of the same socket. */
export function askSocket(path: string, request: string, signal: AbortSignal, through = path): Promise<string> {
  return askConnection(connect({ path: through, signal }), path, request, signal);
}

/** `socket`: a connection to `path`, which `signal` ends. */
export function askConnection(socket: Socket, path: string, request: string, signal: AbortSignal): Promise<string> {
  return new Promise((resolve, reject) => {
    const chunks: Buffer[] = [];
    socket.write(request);
    socket.on("data", (chunk: Buffer) => {
      if (socket.bytesRead <= LIMITS.outputBytes) chunks.push(chunk);
      else socket.destroy(new Error(`${path} sent more than ${LIMITS.outputBytes / 1024 / 1024} MiB`));
    });
    socket.on("end", () => resolve(Buffer.concat(chunks).toString()));
    socket.on("error", (error) => reject(signal.aborted ? new Error(`${path} did not answer in time`) : error));
  });
}
