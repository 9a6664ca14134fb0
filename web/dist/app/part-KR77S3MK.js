import{e as o,f as r,g as m}from"./part-WALBF4ZU.js";import"./part-7TDMUSDX.js";export{r as setNotifications,o as showNotification,m as useNotifications};
