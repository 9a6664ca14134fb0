// swift-tools-version:5.9
// The package for Linux. scripts/swift-linux-package.sh adds the SDK, its bindings and the Rust library.
import PackageDescription

let libraries = "\(Context.packageDirectory)/lib"

let package = Package(
    name: "Folkmoot",
    products: [.library(name: "Folkmoot", targets: ["Folkmoot"])],
    targets: [
        .systemLibrary(name: "FolkmootCore"),
        .target(
            name: "FolkmootBindings",
            dependencies: ["FolkmootCore"],
            // SwiftPM allows such flags in a dependency that is named by its path.
            linkerSettings: [.unsafeFlags(["-L", libraries, "-Xlinker", "-rpath", "-Xlinker", libraries])]
        ),
        .target(name: "Network"),
        .target(name: "FolkmootNotifications"),
        .target(
            name: "Folkmoot",
            dependencies: ["FolkmootBindings", "FolkmootNotifications", "Network"],
            exclude: ["PrivacyInfo.xcprivacy"]
        ),
        .testTarget(name: "FolkmootTests", dependencies: ["Folkmoot"]),
    ]
)
