// swift-tools-version:5.9
import PackageDescription

let package = Package(
    name: "Hello",
    dependencies: [.package(path: "folkmoot-swift")],
    targets: [.executableTarget(name: "Hello", dependencies: [.product(name: "Folkmoot", package: "folkmoot-swift")])]
)
