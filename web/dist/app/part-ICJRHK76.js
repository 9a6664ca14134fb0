import{e as o,f as r,g as m}from"./part-CI2IJQB3.js";import"./part-2QUPG67L.js";export{r as setNotifications,o as showNotification,m as useNotifications};
