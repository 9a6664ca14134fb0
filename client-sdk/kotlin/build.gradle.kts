// The library for Android. scripts/android-libraries.sh first fills build/rust.
plugins {
    id("com.android.library") version "8.13.0"
    id("org.jetbrains.kotlin.android") version "2.3.0"
    `maven-publish`
}

group = "org.folkmoot"
version = "0.1.0"

android {
    namespace = "org.folkmoot"
    compileSdk = 36
    defaultConfig {
        minSdk = 26
        consumerProguardFiles("consumer-rules.pro")
    }
    sourceSets.named("main") {
        manifest.srcFile("AndroidManifest.xml")
        java.setSrcDirs(listOf("common", "android", "build/rust/bindings"))
        jniLibs.setSrcDirs(listOf("build/rust/libraries"))
    }
    publishing {
        singleVariant("release")
    }
}

// `gradle publish` writes the AAR with its POM into build/maven.
publishing {
    publications {
        register<MavenPublication>("release") {
            afterEvaluate { from(components["release"]) }
        }
    }
    repositories {
        maven { url = uri(layout.buildDirectory.dir("maven")) }
    }
}

kotlin {
    jvmToolchain(17)
}

dependencies {
    api("org.jetbrains.kotlinx:kotlinx-coroutines-android:1.10.2")
    implementation("androidx.lifecycle:lifecycle-process:2.9.4")
    implementation("net.java.dev.jna:jna:5.17.0@aar")
}
