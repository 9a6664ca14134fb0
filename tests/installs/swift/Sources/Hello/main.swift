import Folkmoot
import Foundation

let variables = ProcessInfo.processInfo.environment
let token = variables["TOKEN"]!
let options = Folkmoot.Options(trustFingerprint: variables["FINGERPRINT"], folder: URL(fileURLWithPath: "chat-data"))
let chat = try Folkmoot(cluster: variables["CLUSTER"]!, user: "bob", options: options) { token }
try await chat.join(variables["GROUP"]!)!.send(variables["TEXT"]!, wait: true)
await chat.close()
