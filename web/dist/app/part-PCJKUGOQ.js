import{e as o,f as r,g as m}from"./part-MZQ6PGZX.js";import"./part-F6TKOEMA.js";export{r as setNotifications,o as showNotification,m as useNotifications};
